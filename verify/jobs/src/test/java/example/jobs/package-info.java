/** Applications with jobs, and their tests. They are outside Mandate's packages, so that messages name their lines. */
package example.jobs;
