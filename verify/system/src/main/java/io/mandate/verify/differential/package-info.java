/**
 * The differential test: sends the same requests to a real etcd and to another server of etcd's API, and compares every
 * field of every answer except ids, terms and timing.
 *
 * <p>{@code source} creates the steps of a seed, {@code server} performs them on one server, and this package drives
 * both servers and compares their answers. {@code step} has the steps and the answers themselves.
 */
@NullMarked
package io.mandate.verify.differential;

import org.jspecify.annotations.NullMarked;
