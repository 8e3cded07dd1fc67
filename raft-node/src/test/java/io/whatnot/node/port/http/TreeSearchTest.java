package io.whatnot.node.port.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.whatnot.core.protocol.v1.V1;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class TreeSearchTest {
    private static final V1.List ALL = V1.List.newBuilder().setPath("/").build();

    @Test
    void findsPathsAndTextValuesInAnyCaseAndTakesTheTextLiterally() {
        V1.Element binary = element("/binary", ByteString.copyFromUtf8("ä.b").concat(ByteString.fromHex("ff")));

        assertThat(search("Ä.B", List.of(text("/ä.b", ""), text("/äxb", ""), text("/value", "an ä.b"), binary)))
                .isEqualTo("{\"matches\":[{\"path\":\"/ä.b\",\"excerpt\":\"\"},"
                        + "{\"path\":\"/value\",\"excerpt\":\"an ä.b\"}],\"searched\":4}");
    }

    @Test
    void anExcerptSplitsNoCharacter() {
        String faces = "😀".repeat(50);

        assertThat(search("x", List.of(text("/a", faces + "-x-" + faces))))
                .contains("\"…" + "😀".repeat(20) + "-x-" + "😀".repeat(19) + "…\"");
    }

    @Test
    void stopsWithinAPageAtTheMostMatchesAndSaysWhereToContinue() {
        List<V1.Element> many = IntStream.rangeClosed(1, TreeSearch.MATCHES_MAX + 1)
                .mapToObj(i -> text("/job" + i, ""))
                .toList();

        assertThat(search("job", many)).endsWith("\"searched\":200,\"next\":{\"after\":\"/job200\",\"view\":\"0\"}}");
    }

    @Test
    void readsABoundedNumberOfPagesOfOneView() {
        List<V1.List> asked = new ArrayList<>();
        TreeSearch search = new TreeSearch("absent", list -> {
            asked.add(list);
            return page(V1.Page.newBuilder()
                    .addElements(text("/" + asked.size(), ""))
                    .setMore(true)
                    .setView(7));
        });

        search.run(ALL).join();

        assertThat(asked).hasSize(TreeSearch.PAGES_MAX);
        assertThat(asked.get(1).getAfter()).isEqualTo("/1");
        assertThat(asked.get(1).getView()).isEqualTo(7);
        assertThat(search.json()).endsWith("\"next\":{\"after\":\"/10\",\"view\":\"7\"}}");
    }

    @Test
    void aRefusalEndsTheSearch() {
        V1.Result refusal = V1.Result.newBuilder()
                .setRefused(V1.Refused.newBuilder().setCode(V1.ErrorCode.PERMISSION_DENIED))
                .build();

        assertThat(new TreeSearch("x", list -> CompletableFuture.completedFuture(refusal)).run(ALL))
                .isCompletedWithValue(refusal);
    }

    private static String search(String text, List<V1.Element> elements) {
        TreeSearch search =
                new TreeSearch(text, list -> page(V1.Page.newBuilder().addAllElements(elements)));
        search.run(ALL).join();
        return search.json();
    }

    private static CompletableFuture<V1.Result> page(V1.Page.Builder page) {
        return CompletableFuture.completedFuture(
                V1.Result.newBuilder().setPage(page).build());
    }

    private static V1.Element text(String path, String value) {
        return element(path, ByteString.copyFromUtf8(value));
    }

    private static V1.Element element(String path, ByteString value) {
        return V1.Element.newBuilder()
                .setPath(path)
                .setValue(V1.Value.newBuilder().setBytes(value))
                .build();
    }
}
