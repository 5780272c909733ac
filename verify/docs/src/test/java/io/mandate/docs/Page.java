package io.mandate.docs;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.node.Code;
import org.commonmark.node.FencedCodeBlock;
import org.commonmark.node.Heading;
import org.commonmark.node.HtmlBlock;
import org.commonmark.node.Image;
import org.commonmark.node.IndentedCodeBlock;
import org.commonmark.node.Link;
import org.commonmark.node.Node;
import org.commonmark.node.Text;
import org.commonmark.parser.IncludeSourceSpans;
import org.commonmark.parser.Parser;

/** A Markdown file, parsed as GitHub does. */
final class Page {
    private static final Parser PARSER = Parser.builder()
            .extensions(List.of(TablesExtension.create()))
            .includeSourceSpans(IncludeSourceSpans.BLOCKS_AND_INLINES)
            .build();

    private final String path;
    private final String markdown;
    private final List<Node> nodes;

    Page(String path, String markdown) {
        this.path = path;
        this.markdown = markdown;
        this.nodes = below(PARSER.parse(markdown));
    }

    String path() {
        return path;
    }

    /** The same page with the lines of one section left empty, so that all others keep their numbers. */
    Page without(String heading) {
        int begin = markdown.indexOf("\n" + heading + "\n");
        if (begin < 0) {
            return this;
        }
        int next = markdown.indexOf("\n## ", begin + 1);
        int end = next < 0 ? markdown.length() : next;
        String emptied = markdown.substring(begin, end).replaceAll("[^\n]", "");
        return new Page(path, markdown.substring(0, begin) + emptied + markdown.substring(end));
    }

    /** All code, within sentences and in blocks. */
    Stream<Passage> code() {
        return Stream.concat(spans(), blocks(language -> true));
    }

    /** The code within sentences and tables. */
    Stream<Passage> spans() {
        return all(Code.class).map(code -> at(code, 0, code.getLiteral()));
    }

    /** The blocks of code in these languages. A block that names none has the empty one. */
    Stream<Passage> blocks(Predicate<String> languages) {
        return Stream.concat(
                all(FencedCodeBlock.class)
                        .filter(block -> languages.test(block.getInfo()))
                        .map(block -> at(block, 1, block.getLiteral())),
                all(IndentedCodeBlock.class)
                        .filter(block -> languages.test(""))
                        .map(block -> at(block, 0, block.getLiteral())));
    }

    Stream<Passage> html() {
        return all(HtmlBlock.class).map(block -> at(block, 0, block.getLiteral()));
    }

    /** The targets of links and pictures. */
    Stream<Passage> links() {
        return Stream.concat(
                all(Link.class).map(link -> at(link, 0, link.getDestination())),
                all(Image.class).map(image -> at(image, 0, image.getDestination())));
    }

    /** The anchors that GitHub and the site make of the headings. */
    Set<String> anchors() {
        Set<String> anchors = new HashSet<>();
        for (Heading heading : all(Heading.class).toList()) {
            String slug = below(heading).stream()
                    .map(Page::literal)
                    .collect(Collectors.joining())
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("[^\\p{L}\\p{N}_ -]", "")
                    .replace(' ', '-');
            String anchor = slug;
            for (int repeats = 1; !anchors.add(anchor); repeats++) {
                anchor = slug + "-" + repeats;
            }
        }
        return anchors;
    }

    private static String literal(Node node) {
        if (node instanceof Text text) {
            return text.getLiteral();
        }
        return node instanceof Code code ? code.getLiteral() : "";
    }

    private <T extends Node> Stream<T> all(Class<T> type) {
        return nodes.stream().filter(type::isInstance).map(type::cast);
    }

    private Passage at(Node node, int linesLater, String text) {
        return new Passage(path, node.getSourceSpans().get(0).getLineIndex() + 1 + linesLater, text);
    }

    private static List<Node> below(Node parent) {
        List<Node> all = new ArrayList<>();
        for (Node child = parent.getFirstChild(); child != null; child = child.getNext()) {
            all.add(child);
            all.addAll(below(child));
        }
        return all;
    }
}
