/**
 * Handles a word after `ctx rules` that looks like a subcommand, but isn't one, such as "list" or "folow". It may also
 * be a path, because a path doesn't have to exist yet.
 */

import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../../core/base/errors';
import type { ProgramIo } from '../../../core/base/program-io';
import { findProject } from '../../../core/client/project/project-directory';
import { loadProjectRules } from '../../../core/client/rules/load-rules';
import { findGuessAdvice } from '../../../core/machine/command-line/guesses';
import { userHome } from '../../../core/machine/files/platform';
import { findTypoOf } from '../../../core/rules/base/misspellings';

const SUBCOMMANDS = ['follow', 'unfollow', 'update', 'adoption', 'off'];
/** These words are dropped, because they say what `ctx rules` does anyway. */
const READING_VERBS = new Set(['list', 'ls', 'show', 'view', 'get', 'cat', 'describe', 'explain', 'info']);

/**
 * @returns the paths and rule names to show.
 * @throws HubError `usage` if the first argument is meant as a subcommand
 */
export function dropGuessedVerb(args: readonly string[], io: ProgramIo): readonly string[] {
  const [word = '', ...otherArgs] = args;
  if (!/^[a-z][a-z-]*$/.test(word) || fs.existsSync(path.resolve(io.cwd, word))) return args;
  const root = findProject(io.cwd, userHome(io.env))?.root;
  const rules = root === undefined ? [] : loadProjectRules(root).set.rules;
  const isRule = (text: string): boolean => rules.some(({ id, name }) => [id, name, `rule:${name}`].includes(text));
  if (isRule(word)) return args;
  if (READING_VERBS.has(word)) return otherArgs;
  const problem = `unknown command '${word}'. For a path with that name, write ./${word}`;
  if (findGuessAdvice(['rules', ...args], problem) !== undefined) throw new HubError('usage', problem);
  const subcommand = findTypoOf(word, SUBCOMMANDS);
  if (subcommand !== undefined) throw new HubError('usage', `${problem}\nUse: ctx rules ${subcommand}`);
  if (otherArgs.some(isRule)) throw new HubError('usage', `${problem}\nFor usage, run ctx rules --help.`);
  io.stderr(`No file or rule is named ${word}, so it is read as a new path. For commands, see "ctx rules --help".\n`);
  return args;
}
