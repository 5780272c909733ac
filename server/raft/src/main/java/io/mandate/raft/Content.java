package io.mandate.raft;

/** What an entry of the log contains. */
public sealed interface Content permits Command, Configuration, TermStart {
    /** The size of the encoded content, in bytes. Messages and memory are limited by it. */
    int bytes();
}
