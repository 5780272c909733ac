/** Tests of the fences of locks on real databases. */
package example.locks;
