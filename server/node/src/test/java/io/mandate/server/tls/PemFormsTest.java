package io.mandate.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mandate.tls.Pem;
import io.mandate.tls.PemFiles;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files in PEM as people save them. */
class PemFormsTest {
    private final CertifiedKey authority = CertifiedKey.selfSigned("authority", List.of());
    private Path file;
    private String block;

    @BeforeEach
    void write(@TempDir Path directory) throws IOException {
        file = authority.writeCertificate(directory.resolve("ca.pem"));
        block = Files.readString(file);
    }

    @Test
    void filesOfNotepadAndCommentsInLatin1ChangeNothing() throws IOException {
        String text = "\uFEFF" + Files.readString(authority.write(file)).replace("\n", "\r\n");
        Files.writeString(file, text);
        assertThat(PemFiles.keys(file, file).getKeyManagers()).isNotEmpty();

        Files.writeString(file, "\uFEFF" + block.replaceAll("(?m)^", "# "), StandardOpenOption.APPEND);
        Files.writeString(file, "Zürich\n" + block, StandardCharsets.ISO_8859_1, StandardOpenOption.APPEND);
        assertThat(PemFiles.read(file, Pem::certificates))
                .containsExactly(authority.certificate(), authority.certificate());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "UTF-16BE"})
    void aCertificateInUtf16IsRefusedAndNotSkipped(String charset) throws IOException {
        Files.writeString(file, block, Charset.forName(charset), StandardOpenOption.APPEND);

        assertThatThrownBy(() -> PemFiles.read(file, Pem::certificates))
                .hasMessageContainingAll("ca.pem", "UTF-16", "save it as UTF-8");
    }

    @Test
    void noCertificateVanishesFromABundle() throws IOException {
        for (String damaged : List.of(
                block.replace("-----END CERTIFICATE-----", ""),
                block.replace("-----BEGIN CERTIFICATE-----", ""),
                block.replace("-----", "\u2014\u2013"),
                block.replaceFirst("\n.*\n", "\n"),
                block.replaceFirst("\n", "\n> "),
                block.replace("CERTIFICATE", "TRUSTED CERTIFICATE"))) {
            Files.writeString(file, block + damaged + block);

            assertThatThrownBy(() -> PemFiles.read(file, Pem::certificates))
                    .hasMessageContainingAll("ca.pem", "certificate 2, at line");
        }
    }

    @Test
    void derIsRefusedByName() throws Exception {
        Files.write(file, authority.certificate().getEncoded());

        assertThatThrownBy(() -> PemFiles.read(file, Pem::certificates)).hasMessageContaining("-inform der");
    }
}
