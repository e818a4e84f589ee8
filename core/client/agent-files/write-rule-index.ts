/**
 * Writes the "rule index", the list of a project's rules that agents read, into the ctx block in `AGENTS.md`. Also adds
 * an import of `AGENTS.md` for agents that wouldn't otherwise read it.
 */

import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../base/errors';
import type { Env } from '../../machine/files/platform';
import { toRelativePath } from '../../machine/files/relative-path';
import {
  type AgentBlock,
  findAgentBlock,
  MAIN_INSTRUCTION_FILE,
  RULE_INDEX_MARKER,
} from '../../rules/base/agent-block';
import { buildRuleIndex, hasRuleIndex } from '../../rules/rule-index';
import { listStaleGeneratedFiles } from '../rules/instruction-source';
import { loadProjectRules } from '../rules/load-rules';
import { applyAgentEdits } from './apply-edits';
import { replaceAgentBlock } from './instruction-block';
import { createBlockTarget, importsMainFile } from './instruction-targets';
import type { TargetFile } from './target-files';

/** If one of these files exists, the corresponding agent reads it instead of `AGENTS.md`. */
const IMPORTING_FILES = ['CLAUDE.md', '.claude/CLAUDE.md', 'GEMINI.md'];

/** Converts text to one character per byte. Files are edited in this form to preserve their encoding. */
const toByteString = (text: string): string => Buffer.from(text).toString('latin1');
const fromByteString = (text: string): string => Buffer.from(text, 'latin1').toString();

/**
 * Creates the edit that sets the index part of one file's ctx block.
 * @param buildIndex returns the part's new lines, an empty list to remove the part, or undefined to keep it as it is
 */
function createIndexTarget(
  root: string,
  name: string,
  buildIndex: (block: AgentBlock | undefined, text: string) => readonly string[] | undefined,
): TargetFile {
  const insert = (text: string | undefined): string | undefined => {
    const block = findAgentBlock(fromByteString(text ?? ''));
    const index = buildIndex(block, text ?? '');
    if (index === undefined || hasRuleIndex(block, index)) return text;
    return replaceAgentBlock(text, { index: index.map(toByteString) });
  };
  return createBlockTarget(root, name, { insert, remove: (text) => text });
}

/** Builds what one of the `IMPORTING_FILES` has in place of the index: a line that imports `AGENTS.md`. */
function buildImportLines(name: string): readonly string[] {
  const importPath = path.posix.relative(path.posix.dirname(`/${name}`), `/${MAIN_INSTRUCTION_FILE}`);
  return [RULE_INDEX_MARKER, '', `@${importPath}`, ''];
}

export interface IndexUpdate {
  /** The changed files, relative to the project. */
  readonly files: readonly string[];
  readonly problems: readonly HubError[];
}

export async function updateRuleIndex(root: string, env: Env, dryRun = false): Promise<IndexUpdate> {
  const { set: ruleSet, config, problems } = loadProjectRules(root);
  // Leave the index unchanged if there are errors. Otherwise, a typo or merge conflict could drop a rule from the
  // index.
  const error = problems.find(({ severity }) => severity === 'error');
  if (error !== undefined) {
    const message = `${MAIN_INSTRUCTION_FILE} wasn't updated. ${error.file}:${error.line}: ${error.message}`;
    return { files: [], problems: [new HubError('bad_data', message)] };
  }

  // The other files need an import only if `AGENTS.md` gets an index, which is known once that file is edited.
  // `applyAgentEdits` edits the targets one after another, so `mainTarget` must be the first.
  let hasIndex = false;
  const mainTarget = createIndexTarget(root, MAIN_INSTRUCTION_FILE, (block) => {
    const index = buildRuleIndex(ruleSet, config.indexLines, block?.instructions ?? []);
    hasIndex = index.length > 0;
    return index;
  });
  const importTargets = IMPORTING_FILES.filter((name) => fs.existsSync(path.join(root, name))).map((name) =>
    createIndexTarget(root, name, (_block, text) => {
      // Without an index, remove the import.
      if (!hasIndex) return [];
      return importsMainFile(text) ? undefined : buildImportLines(name);
    }),
  );

  const result = await applyAgentEdits([mainTarget, ...importTargets], { root, env, isInstall: true, dryRun });
  const changes = result.changes.filter(({ oldText, newText }) => oldText !== newText);
  const files = changes.map(({ target }) => toRelativePath(root, target.file));
  return { files, problems: result.problems };
}

/** Updates the rule index after a change has been saved, which is why a failed update only produces a warning. */
export async function syncRuleIndex(
  root: string,
  env: Env,
): Promise<{ readonly files: readonly string[]; readonly warnings: readonly string[] }> {
  const { files, problems } = await updateRuleIndex(root, env);
  const failures = problems.map(({ message }) => `${message} Then run "ctx rules update --offline".`);
  return { files, warnings: [...failures, ...listStaleGeneratedFiles(root)] };
}
