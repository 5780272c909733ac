/** Commands for users, roles and their permissions. */
@NullMarked
package io.mandate.cli.auth;

import org.jspecify.annotations.NullMarked;
