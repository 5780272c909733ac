/** The application that the scenarios hurt. It runs in processes of its own, and reports each check and each write. */
@NullMarked
package io.mandate.verify.nemesis.worker;

import org.jspecify.annotations.NullMarked;
