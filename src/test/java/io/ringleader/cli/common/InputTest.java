package io.ringleader.cli.common;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InputTest {
    @TempDir
    Path directory;

    private static byte[] gzip(String... members) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (String member : members) {
            try (OutputStream out = new GZIPOutputStream(all)) {
                out.write(member.getBytes(UTF_8));
            }
        }
        return all.toByteArray();
    }

    private String read(byte[] content) throws IOException {
        try (InputStream in = new Input(Files.write(directory.resolve("file"), content)).open()) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    @Test
    void contentThatIsShorterThanTheMarkOfGzipIsUnchanged() throws IOException {
        assertThat(read(new byte[0])).isEmpty();
        assertThat(read(new byte[] {0x1f})).isEqualTo("\u001f");
    }

    @Test
    void allMembersOfAGzipFileAreRead() throws IOException {
        assertThat(read(gzip("one ", "two"))).isEqualTo("one two");
    }

    @Test
    void aGzipFileThatWasCutOffIsAnError() throws IOException {
        byte[] whole = gzip("one");
        assertThatThrownBy(() -> read(Arrays.copyOf(whole, whole.length - 1))).isInstanceOf(EOFException.class);
    }
}
