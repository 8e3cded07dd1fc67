package io.whatnot.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Level;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;

/** Chromium without a window, for the tests of the console. It finds elements by CSS selectors. */
final class Browser implements AutoCloseable {
    private static final Duration SOON = Duration.ofSeconds(30);

    private final ChromeDriver driver;

    private Browser(ChromeDriver driver) {
        this.driver = driver;
    }

    static boolean isInstalled() {
        return program("chromium").isPresent() && program("chromedriver").isPresent();
    }

    static Browser start() {
        return start(Map.of(), Map.of());
    }

    /** Starts Chromium with more environment variables, and with preferences for its profile. */
    static Browser start(Map<String, String> environment, Map<String, Object> preferences) {
        LoggingPreferences logs = new LoggingPreferences();
        logs.enable(LogType.BROWSER, Level.ALL);
        ChromeOptions options = new ChromeOptions();
        options.setBinary(program("chromium").orElseThrow());
        options.addArguments("--headless=new", "--no-sandbox", "--disable-dev-shm-usage", "--window-size=1280,800");
        options.setAcceptInsecureCerts(true); // tests make their own authority
        options.setExperimentalOption("prefs", preferences);
        options.setCapability("goog:loggingPrefs", logs);
        ChromeDriverService service = new ChromeDriverService.Builder()
                .usingDriverExecutable(program("chromedriver").orElseThrow())
                .usingAnyFreePort()
                .withEnvironment(environment)
                .build();
        return new Browser(new ChromeDriver(service, options));
    }

    private static Optional<File> program(String name) {
        return Arrays.stream(System.getenv("PATH").split(File.pathSeparator, -1))
                .map(each -> Path.of(each, name))
                .filter(Files::isExecutable)
                .map(Path::toFile)
                .findFirst();
    }

    /** Loads the page anew, also if only the fragment of its address differs. */
    void open(String url) {
        driver.get("about:blank");
        driver.get(url);
    }

    /** Signs in as in a browser that has never shown the console. */
    void signIn(String origin, String place, String user, String password) {
        open(origin + "/livez");
        run("sessionStorage.clear(); localStorage.clear()");
        open(origin + "/#/" + place);
        type("[name=user]", user);
        type("[name=password]", password, Keys.ENTER);
        awaitText(".user", user);
    }

    /** Runs the body of a function in the page, and returns its result as text. */
    String run(String script, Object... arguments) {
        return String.valueOf(driver.executeScript(script, arguments));
    }

    String title() {
        return String.valueOf(driver.getTitle());
    }

    /** A line for each element. In one script, because the page may replace an element between two calls. */
    String text(String selector) {
        return run(
                "return [...document.querySelectorAll(arguments[0])].map(each => each.textContent + '\\n').join('')",
                selector);
    }

    int count(String selector) {
        return Integer.parseInt(run("return document.querySelectorAll(arguments[0]).length", selector));
    }

    void awaitText(String selector, String... contents) {
        await().atMost(SOON).untilAsserted(() -> assertThat(text(selector)).contains(contents));
    }

    void click(String selector) {
        run("document.querySelector(arguments[0]).click()", selector);
    }

    /** Waits for an element with a text, and clicks it. */
    void click(String selector, String text) {
        String script = """
                const found = [...document.querySelectorAll(arguments[0])].find(each => each.textContent.includes(arguments[1]));
                found?.click();
                return !!found;""";
        await(selector + " with " + text).atMost(SOON).until(() -> Boolean.parseBoolean(run(script, selector, text)));
    }

    void type(String selector, CharSequence... keys) {
        await(selector).atMost(SOON).until(() -> count(selector) > 0);
        driver.findElement(By.cssSelector(selector)).sendKeys(keys);
    }

    /** A WebP picture of the page, 1280 by 800 pixels. The colour scheme is "light" or "dark". */
    byte[] picture(String scheme) {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", 1280, "height", 800, "deviceScaleFactor", 1, "mobile", false));
        driver.executeCdpCommand(
                "Emulation.setEmulatedMedia",
                Map.of(
                        "features",
                        List.of(
                                Map.of("name", "prefers-color-scheme", "value", scheme),
                                Map.of("name", "prefers-reduced-motion", "value", "reduce"))));
        Map<String, Object> shot =
                driver.executeCdpCommand("Page.captureScreenshot", Map.of("format", "webp", "quality", 80));
        return Base64.getDecoder().decode(String.valueOf(shot.get("data")));
    }

    /** The errors that the page has logged since the last call. Requests that failed are among them. */
    List<String> errors() {
        return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
                .filter(entry -> entry.getLevel().intValue() >= Level.SEVERE.intValue())
                .map(LogEntry::getMessage)
                .toList();
    }

    @Override
    public void close() {
        driver.quit();
    }
}
