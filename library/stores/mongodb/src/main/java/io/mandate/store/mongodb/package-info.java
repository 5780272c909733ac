/**
 * Elections on MongoDB ({@link io.mandate.store.mongodb.MongoStore}), and guards for transactions
 * ({@link io.mandate.store.mongodb.MongoGuard}) and for single documents
 * ({@link io.mandate.store.mongodb.MongoDocumentGuard}).
 */
@NullMarked
package io.mandate.store.mongodb;

import org.jspecify.annotations.NullMarked;
