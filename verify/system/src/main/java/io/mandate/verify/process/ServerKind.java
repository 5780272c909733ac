package io.mandate.verify.process;

/** The product that a process runs. Both take etcd's flags and print etcd's ready line. */
public enum ServerKind {
    ETCD,
    MANDATE
}
