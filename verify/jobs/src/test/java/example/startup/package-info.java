/** Tests of the databases on which an application starts, and of those that it refuses. */
package example.startup;
