package io.mandate.store.etcd.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MixedNettyTest {
    @TempDir
    Path directory;

    private Optional<String> with(String... versions) throws IOException {
        List<URL> jars = new ArrayList<>();
        for (String version : versions) {
            Path jar = directory.resolve("jar" + jars.size());
            Files.writeString(
                    Files.createDirectories(jar.resolve("META-INF")).resolve("io.netty.versions.properties"), version);
            jars.add(jar.toUri().toURL());
        }
        try (URLClassLoader loader = new URLClassLoader(jars.toArray(URL[]::new), null)) {
            return MixedNetty.in(loader);
        }
    }

    @Test
    void twoReleaseLinesAreNamedWithTheRemedy() throws IOException {
        assertThat(with("netty-common.version=4.2.2.Final", "netty-codec.version=4.1.9.Final")
                        .orElseThrow())
                .contains("4.1.9.Final=[netty-codec]", "4.2.2.Final=[netty-common]", "netty-bom");
    }

    @Test
    void patchReleasesOfOneLineAreNoMix() throws IOException {
        assertThat(with("netty-common.version=4.2.2.Final", "netty-codec.version=4.2.9.Final"))
                .isEmpty();
    }
}
