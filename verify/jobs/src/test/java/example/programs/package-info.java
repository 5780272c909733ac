/** Generated jobs, which must do under the session guard what they do without it, and commit nothing once replaced. */
package example.programs;
