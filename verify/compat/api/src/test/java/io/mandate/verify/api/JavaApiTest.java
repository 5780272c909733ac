package io.mandate.verify.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each row has the members of a public class before and after a change. */
class JavaApiTest {
    @TempDir
    Path directory = Path.of("");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        public class B {}                     | class B {}                                   | A$B is gone
        public void m() {}                    | ;                                            | m()' is gone
        public void m() {}                    | protected void m() {}                        | lost 'public'
        public void m() {}                    | public final void m() {}                     | lost 'overridable'
        public void m() {}                    | public static void m() {}                    | m()' is gone
        public void m() {}                    | public void m() throws Exception {}          | m()' is gone
        public void m() throws Exception {}   | public void m() {}                           | m() throws Exception
        public void m(int... i) {}            | public void m(int[] i) {}                    | lost 'varargs'
        public void m(Iterable<Long> i) {}    | public void m(Iterable<String> i) {}         | m(Iterable<Long>)
        public A(int i) {}                    | public A(long i) {}                          | new(int)
        public static final int N = 1;        | public static final int N = 2;               | lost '= 1'
        public int n;                         | public final int n = 0;                      | lost 'writable'
        public class B {}                     | public final class B {}                      | lost 'extendable'
        public class B {}                     | public abstract class B {}                   | lost 'instantiable'
        public interface I {}                 | public sealed interface I {} enum E implements I {} | extendable
        public interface I extends Cloneable {} | public interface I {}                      | is a Cloneable
        public interface I<T> {}              | public interface I<T extends Number> {}      | interface<T>
        public interface I {}                 | public interface I { void m(); }             | now implement m()
        public interface I {}                 | public interface I extends Runnable {}       | now implement run()
        public abstract class B {}            | public abstract class B { abstract void m(); } | now implement m()
        public enum E { X, Y }                | public enum E { X }                          | static Y
        public @interface N {}                | public @interface N { int i(); }             | now set i()
        public @interface N { int i() default 1; } | public @interface N { int i() default 2; } | lost 'default 1'
        """)
    void aChangeThatCanBreakAProgramIsNamed(String before, String after, String message) throws IOException {
        assertThat(breaks(before, after))
                .anySatisfy(broken -> assertThat(broken).contains(message));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ;                                | public void m() {} public class B {}
        public void m() {}               | @Deprecated public void m() throws IllegalStateException {}
        protected final void m() {}      | public void m() {}
        private void m() {} class B {}   | ;
        public interface I { void m(); } | public interface I { default void m() {} default void n() {} }
        public @interface N {}           | public @interface N { int i() default 1; }
        public class B { public void m() {} } | class C { public void m() {} } public class B extends C {}
        """)
    void anAdditionBreaksNothing(String before, String after) throws IOException {
        assertThat(breaks(before, after)).isEmpty();
    }

    private List<String> breaks(String before, String after) throws IOException {
        return Offers.parse(offers("before", before).text()).brokenBy(offers("after", after));
    }

    private Offers offers(String version, String members) throws IOException {
        Path root = Files.createDirectory(directory.resolve(version));
        Path source = Files.writeString(root.resolve("A.java"), "package p; public class A { " + members + " }");
        int status = ToolProvider.getSystemJavaCompiler()
                .run(null, null, null, "-proc:none", "-cp", root.toString(), source.toString());
        assertThat(status).isZero();
        return JavaApi.of(new Build(List.of(Build.read("library", root))));
    }
}
