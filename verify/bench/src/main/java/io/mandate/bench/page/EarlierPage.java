package io.mandate.bench.page;

import io.mandate.verify.report.Template;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The page as it was last generated. The results are not kept with the sources, so only it has the earlier figures. */
record EarlierPage(String text) {
    /** Empty if there is no such file. */
    static EarlierPage read(Path file) throws IOException {
        return new EarlierPage(Files.exists(file) ? Files.readString(file) : "");
    }

    /**
     * What filled a place of the template: from the first table under the place's heading, to the template's next line
     * or the next heading.
     */
    Optional<String> place(Template template, String name) {
        String[] around = template.text().split("\\{\\{" + name + "}}", 2);
        String heading = around[0]
                .substring(around[0].lastIndexOf("\n#"))
                .strip()
                .lines()
                .findFirst()
                .orElseThrow();
        String next = around[1].strip().lines().findFirst().orElse("");
        List<String> filling = text.lines()
                .dropWhile(line -> !line.equals(heading))
                .skip(1)
                .takeWhile(line -> !line.startsWith("#") && (line.isEmpty() || !line.equals(next)))
                .dropWhile(line -> !line.startsWith("|"))
                .toList();
        return filling.isEmpty() ? Optional.empty() : Optional.of(String.join("\n", filling));
    }
}
