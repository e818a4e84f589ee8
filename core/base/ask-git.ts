/** The type of a function that may remember Git's answers. See `core/machine/git/answers.ts`. */

/**
 * Calls a function that reads from Git, or returns what it returned for the same arguments. They are compared as JSON,
 * so don't pass a `Set`, a `Map` or a function, which would all look alike.
 */
export type AskGit = <Args extends readonly unknown[], Answer>(
  question: (...args: Args) => Promise<Answer>,
  ...args: Args
) => Promise<Answer>;
