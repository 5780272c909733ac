/** The code of the pages in {@code docs/library/recipes}. */
@NullMarked
package com.example.recipes;

import org.jspecify.annotations.NullMarked;
