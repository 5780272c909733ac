/**
 * Generated jobs, which must do under the session guard what they do without it, also through the events of an ordinary
 * day, and commit nothing once replaced.
 */
package example.programs;
