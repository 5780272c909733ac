/** The guard for jobs as they are, on real databases. */
package example.sessions;
