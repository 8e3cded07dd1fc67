package io.whatnot.samples.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What docs/applications/java.md shows are the recipes that are tested. With -Dguide.rewrite the page's code is written anew. */
final class JavaGuideTest {
    private static final Path GUIDE = Path.of("..", "..", "docs", "applications", "java.md");
    /** The recipes of this module, and those of the modules that they are about. */
    private static final List<Path> RECIPES = List.of(
            Path.of("src/main/java/io/whatnot/samples/recipes"),
            Path.of("src/test/java/io/whatnot/samples/json"),
            Path.of("../testing/src/test/java/io/whatnot/samples/testing"));

    private static final Pattern SHOWN =
            Pattern.compile("```java\n.*?public (?:final class|class|record) (\\w+).*?```", Pattern.DOTALL);

    @Test
    void thePageShowsTheRecipesAsTheyAre() throws IOException {
        String page = Files.readString(GUIDE);
        StringBuilder expected = new StringBuilder();
        Matcher shown = SHOWN.matcher(page);
        while (shown.find()) {
            String code = Files.readString(recipe(shown.group(1)));
            String withoutPackage = code.substring(code.indexOf("import "));
            shown.appendReplacement(expected, Matcher.quoteReplacement("```java\n" + withoutPackage + "```"));
        }
        shown.appendTail(expected);
        if (System.getProperty("guide.rewrite") != null) {
            Files.writeString(GUIDE, expected);
            return;
        }
        assertThat(page).as("-Dguide.rewrite writes it anew").isEqualTo(expected.toString());
    }

    private static Path recipe(String name) {
        return RECIPES.stream()
                .map(folder -> folder.resolve(name + ".java"))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow(() -> new AssertionError("there is no recipe " + name + " in " + RECIPES));
    }

    @Test
    void thePageShowsOrLinksEveryRecipeAndShowsNoOtherCode() throws IOException {
        String page = Files.readString(GUIDE);
        List<String> recipes = new ArrayList<>();
        for (Path folder : RECIPES) {
            try (Stream<Path> files = Files.list(folder)) {
                files.map(file -> file.getFileName().toString().replace(".java", ""))
                        .filter(name -> !name.equals("package-info") && !page.contains("/" + name + ".java)"))
                        .forEach(recipes::add);
            }
        }
        assertThat(SHOWN.matcher(page).results().map((MatchResult shown) -> shown.group(1)))
                .containsExactlyInAnyOrderElementsOf(recipes);
        assertThat(page.split("```java", -1)).hasSize(recipes.size() + 1);
    }
}
