package io.mandate.docs;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.NewClassTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/** A Java file, parsed on demand. It is not compiled, so methods and variables are matched by name and not by type. */
record Source(Passage text) {
    private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();
    private static final JavaFileManager FILES = COMPILER.getStandardFileManager(null, null, null);

    /** With a class path, each task would search all its jars for plug-ins. */
    private static final List<String> OPTIONS = List.of("-proc:none", "-classpath", "");

    String className() {
        return text.file().replaceAll(".*/|\\.java$", "");
    }

    boolean contains(String part) {
        return text.text().contains(part);
    }

    Stream<Node> nodes() {
        JavaFileObject file = new SimpleJavaFileObject(URI.create(text.file()), JavaFileObject.Kind.SOURCE) {
            @Override
            public String getCharContent(boolean ignoreEncodingErrors) {
                return text.text();
            }
        };
        JavacTask task = (JavacTask) COMPILER.getTask(null, FILES, null, OPTIONS, null, List.of(file));
        try {
            CompilationUnitTree unit = task.parse().iterator().next();
            return new Node(this, new TreePath(unit)).descendants();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** A node of the syntax tree. */
    record Node(Source source, TreePath path) {
        Tree tree() {
            return path.getLeaf();
        }

        Node parent() {
            return new Node(source, path.getParentPath());
        }

        Node child(Tree child) {
            return new Node(source, new TreePath(path, child));
        }

        Stream<Node> descendants() {
            List<Node> found = new ArrayList<>();
            TreeScanner<@Nullable Void, Node> scanner = new TreeScanner<>() {
                @Override
                public @Nullable Void scan(@Nullable Tree tree, Node parent) {
                    if (tree == null) {
                        return null;
                    }
                    Node node = parent.child(tree);
                    found.add(node);
                    return super.scan(tree, node);
                }
            };
            tree().accept(scanner, this);
            return found.stream();
        }

        /** Empty unless this node is a call. */
        List<? extends Tree> arguments() {
            if (tree() instanceof NewClassTree creation) {
                return creation.getArguments();
            }
            return tree() instanceof MethodInvocationTree call ? call.getArguments() : List.of();
        }

        Node argument(int index) {
            return child(arguments().get(index));
        }

        /** Whether this node is a call with the name and the number of parameters of a method or constructor. */
        boolean calls(Node declaration) {
            if (!(declaration.tree() instanceof MethodTree method)
                    || method.getParameters().size() != arguments().size()) {
                return false;
            }
            if (tree() instanceof NewClassTree creation) {
                return method.getReturnType() == null
                        && creation.getIdentifier().toString().equals(declaration.source.className());
            }
            return tree() instanceof MethodInvocationTree call
                    && ("." + call.getMethodSelect()).endsWith("." + method.getName());
        }

        boolean declares(CharSequence name) {
            return tree() instanceof VariableTree variable && variable.getName().contentEquals(name);
        }

        /**
         * Returns the variables of this name in the nearest enclosing node that has any. A field without an initializer
         * is omitted, which leaves the constructor's parameter of the same name.
         */
        Stream<Node> declarationsOf(CharSequence name) {
            List<Node> found = descendants()
                    .filter(node -> node.declares(name))
                    .filter(node -> ((VariableTree) node.tree()).getInitializer() != null
                            || !(node.parent().tree() instanceof ClassTree))
                    .toList();
            return found.isEmpty() && path.getParentPath() != null ? parent().declarationsOf(name) : found.stream();
        }

        String fault(String problem) {
            return source.text.file() + ": " + tree() + ": " + problem;
        }
    }
}
