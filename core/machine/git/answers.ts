/**
 * Lets the parts of a command share Git's answers, because starting Git takes longer than most of their own work.
 * Answers are remembered for one command at most: in an editor or an MCP server, the branch changes between commands.
 */

import type { AskGit } from '../../base/ask-git';

/** Remembers nothing. */
export const askAfresh: AskGit = (question, ...args) => question(...args);

/** @param askOthers gets the questions that are new here */
export function rememberAnswers(askOthers: AskGit = askAfresh): AskGit {
  const answersByQuestion = new Map<unknown, Map<string, Promise<unknown>>>();
  return (question, ...args) => {
    const answers = answersByQuestion.get(question) ?? new Map<string, Promise<unknown>>();
    answersByQuestion.set(question, answers);

    const key = JSON.stringify(args);
    const answer = answers.get(key) ?? askOthers(question, ...args);
    answers.set(key, answer);
    return answer as ReturnType<typeof question>;
  };
}
