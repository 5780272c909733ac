package io.mandate.store.jdbc;

import static java.nio.charset.StandardCharsets.UTF_16LE;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HexFormat;
import java.util.function.ToIntFunction;

/** Speaks as much of MS-TDS as Microsoft's driver needs for one login, and for statements without rows. */
final class SqlServerWire implements Closeable {
    private static final int HEADER_BYTES = 8;
    private static final byte SQL_BATCH = 0x01;
    private static final byte LOGIN = 0x10;
    private static final byte PRELOGIN = 0x12;
    private static final byte RESULT = 0x04;
    private static final byte LAST_PACKET = 0x01;

    /** Two options and their values: version 16, and no encryption. */
    private static final String OPTIONS = "00000b0006" + "0100110001" + "ff" + "100000000000" + "02";

    /** ENVCHANGE with a collation, and LOGINACK for TDS 7.4. */
    private static final String WELCOME = "e3080007050904d0003400" + "ad0a0001740000040010000000";

    private static final String DONE = "fd" + "0000" + "0000" + "0000000000000000";
    private static final String DONE_WITH_ERROR = "fd" + "0200" + "0000" + "0000000000000000";

    private final ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    private final ToIntFunction<String> server;

    /** @param server runs a batch, and returns the number of its error, or 0 */
    SqlServerWire(ToIntFunction<String> server) throws IOException {
        this.server = server;
        Daemons.start(this::serve, "sql-server-wire");
    }

    String url() {
        return "jdbc:sqlserver://localhost:" + listener.getLocalPort() + ";encrypt=false;user=app;password=app";
    }

    private void serve() {
        try (Socket client = listener.accept()) {
            DataInputStream input = new DataInputStream(client.getInputStream());
            while (true) {
                byte[] answer = answer(input);
                client.getOutputStream()
                        .write(ByteBuffer.allocate(HEADER_BYTES + answer.length)
                                .put(RESULT)
                                .put(LAST_PACKET)
                                .putShort((short) (HEADER_BYTES + answer.length))
                                .put(HEADER_BYTES, answer)
                                .array());
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private byte[] answer(DataInputStream input) throws IOException {
        ByteArrayOutputStream request = new ByteArrayOutputStream();
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
        while ((header.get(1) & LAST_PACKET) == 0) {
            input.readFully(header.array());
            request.write(input.readNBytes(header.getShort(2) - HEADER_BYTES));
        }
        return HexFormat.of()
                .parseHex(
                        switch (header.get(0)) {
                            case PRELOGIN -> OPTIONS;
                            case LOGIN -> WELCOME + DONE;
                            case SQL_BATCH -> run(request.toByteArray());
                            default -> throw new IOException("a request of the type " + header.get(0));
                        });
    }

    private String run(byte[] batch) {
        int start = ByteBuffer.wrap(batch).order(ByteOrder.LITTLE_ENDIAN).getInt();
        int error = server.applyAsInt(new String(batch, start, batch.length - start, UTF_16LE));
        // ERROR has the number, state 1, class 16, three empty texts and a line.
        return error == 0
                ? DONE
                : "aa0e00" + HexFormat.of().toHexDigits(Integer.reverseBytes(error)) + "0110" + "00000000" + "01000000"
                        + DONE_WITH_ERROR;
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
