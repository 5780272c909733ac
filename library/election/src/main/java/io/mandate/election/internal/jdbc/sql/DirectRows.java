package io.mandate.election.internal.jdbc.sql;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_void;

import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.TypeKind;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Puts a generated class before the proxy of a result set, which reads rows without reflection. A dynamic proxy costs
 * more for each column than the driver does. The class has the proxy's interfaces, and leaves all else to the proxy.
 */
final class DirectRows {
    private static final String NAME = "io.mandate.generated.Rows";
    private static final ClassDesc SELF = ClassDesc.of(NAME);
    private static final List<String> FIELDS = List.of("rows", "proxy", "shown");

    private static final ClassValue<Constructor<?>> OF_PROXY = new ClassValue<>() {
        @Override
        protected Constructor<?> computeValue(Class<?> proxy) {
            byte[] code = ClassFile.of().build(SELF, type -> build(type, List.of(proxy.getInterfaces())));
            return new ClassLoader(proxy.getClassLoader()) {
                final Class<?> defined = defineClass(NAME, code, 0, code.length);
            }.defined.getConstructors()[0];
        }
    };

    private DirectRows() {}

    /** @param shown gets each value of {@code getObject}, which may be another result set */
    static Object of(ResultSet rows, Object proxy, UnaryOperator<@Nullable Object> shown) {
        try {
            return OF_PROXY.get(proxy.getClass()).newInstance(rows, proxy, shown);
        } catch (ReflectiveOperationException impossible) {
            throw new LinkageError("the generated class of a result set cannot be used", impossible);
        }
    }

    private static void build(ClassBuilder type, List<Class<?>> interfaces) {
        type.withFlags(ClassFile.ACC_PUBLIC | ClassFile.ACC_FINAL)
                .withInterfaceSymbols(interfaces.stream().map(DirectRows::desc).toList());
        FIELDS.forEach(field -> type.withField(field, CD_Object, ClassFile.ACC_PRIVATE | ClassFile.ACC_FINAL));
        MethodTypeDesc ofConstructor = MethodTypeDesc.of(CD_void, CD_Object, CD_Object, CD_Object);
        type.withMethodBody(ConstantDescs.INIT_NAME, ofConstructor, ClassFile.ACC_PUBLIC, code -> {
            code.aload(0).invokespecial(CD_Object, ConstantDescs.INIT_NAME, ConstantDescs.MTD_void);
            FIELDS.forEach(
                    field -> code.aload(0).aload(1 + FIELDS.indexOf(field)).putfield(SELF, field, CD_Object));
            code.return_();
        });
        MethodTypeDesc ofText = MethodTypeDesc.of(ConstantDescs.CD_String);
        type.withMethodBody(
                "toString",
                ofText,
                ClassFile.ACC_PUBLIC,
                code -> load(code, "rows")
                        .invokevirtual(CD_Object, "toString", ofText)
                        .areturn());
        Set<String> done = new HashSet<>(Set.of("toString" + ofText));
        Stream.concat(Stream.of(ResultSet.class), interfaces.stream())
                .flatMap(each -> Stream.of(each.getMethods()))
                .filter(method ->
                        !Modifier.isStatic(method.getModifiers()) && done.add(method.getName() + desc(method)))
                .forEach(method -> type.withMethodBody(
                        method.getName(), desc(method), ClassFile.ACC_PUBLIC, code -> forward(code, method)));
    }

    private static void forward(CodeBuilder code, Method method) {
        boolean isDirect = method.getDeclaringClass() == ResultSet.class
                && method.getReturnType() != Statement.class
                && !DerivedObjects.changesRow(method);
        boolean isShown = isDirect && method.getReturnType() == Object.class;
        if (isShown) {
            load(code, "shown");
        }
        load(code, isDirect ? "rows" : "proxy");
        for (int i = 0; i < method.getParameterCount(); i++) {
            code.loadLocal(TypeKind.from(method.getParameterTypes()[i]), code.parameterSlot(i));
        }
        code.invokeinterface(desc(method.getDeclaringClass()), method.getName(), desc(method));
        if (isShown) {
            code.invokeinterface(desc(UnaryOperator.class), "apply", MethodTypeDesc.of(CD_Object, CD_Object));
        }
        code.return_(TypeKind.from(method.getReturnType()));
    }

    private static CodeBuilder load(CodeBuilder code, String field) {
        return code.aload(0).getfield(SELF, field, CD_Object);
    }

    private static ClassDesc desc(Class<?> type) {
        return type.describeConstable().orElseThrow();
    }

    private static MethodTypeDesc desc(Method method) {
        return MethodTypeDesc.of(
                desc(method.getReturnType()),
                Stream.of(method.getParameterTypes()).map(DirectRows::desc).toList());
    }
}
