/**
 * Reads the "pinned" rules in `.context/followed`, which are the project's copies of the rules that it follows from
 * other sources. Also checks that the generated files match `rules.yml`.
 */

import fs from 'node:fs';
import path from 'node:path';
import { decodeTextFile } from '../../base/decode';
import { HubError } from '../../base/errors';
import { listDirectory } from '../../machine/files/regular-file';
import { sha256Hex } from '../../machine/files/sha256';
import { findAgentBlock, MAIN_INSTRUCTION_FILE } from '../../rules/base/agent-block';
import { MAX_FOLLOWED_FILE_BYTES, MAX_TOTAL_RULE_SIZE } from '../../rules/base/limits';
import type { RulesConfig } from '../../rules/formats/config';
import {
  describeSourceSettings,
  getFollowedFile,
  type ParsedFollowedFile,
  parseFollowedFile,
} from '../../rules/formats/followed-file';
import {
  FOLLOWED_RULES_DIR,
  isRuleName,
  type Rule,
  type RuleProblem,
  RULES_CONFIG_FILE,
} from '../../rules/formats/model';
import { buildRuleIndex, hasRuleIndex } from '../../rules/rule-index';
import { measureRules, type RuleSet } from '../../rules/rule-set';
import { findInstructionSource } from './instruction-source';
import { readRuleBytes } from './rule-files';

/** @returns undefined if the file doesn't exist */
function readGeneratedText(root: string, file: string): string | undefined {
  if (!fs.existsSync(path.join(root, file))) return undefined;
  return decodeTextFile(readRuleBytes(root, file, MAX_FOLLOWED_FILE_BYTES)) ?? '';
}

export function readFollowedFile(root: string, source: string): ParsedFollowedFile {
  const file = getFollowedFile(source);
  try {
    const text = readGeneratedText(root, file);
    if (text !== undefined) return parseFollowedFile(source, text, sha256Hex);
    throw new HubError('bad_data', `This file is missing. Run "ctx rules update ${source}", and commit it.`);
  } catch (error) {
    if (!(error instanceof HubError)) throw error;
    return { pinned: undefined, problems: [{ file, line: 1, severity: 'error', message: error.message }] };
  }
}

/** Lists the generated files for sources that are no longer in `rules.yml`. Excludes files that ctx didn't write. */
export function listUnfollowedFiles(root: string, { sources }: RulesConfig): string[] {
  const files: string[] = [];
  for (const fileName of listDirectory(path.join(root, FOLLOWED_RULES_DIR))) {
    const name = fileName.replace(/\.md$/, '');
    if (name === fileName || !isRuleName(name) || sources.some((source) => source.name === name)) continue;
    if (readFollowedFile(root, name).pinned !== undefined) files.push(getFollowedFile(name));
  }
  return files;
}

export function loadFollowedRules(root: string, config: RulesConfig, problems: RuleProblem[]): Rule[] {
  const isConfigValid = !problems.some(({ file }) => file === RULES_CONFIG_FILE);
  const unfollowedFiles = isConfigValid ? listUnfollowedFiles(root, config) : [];
  for (const file of unfollowedFiles) {
    const message = `Its source isn't in ${RULES_CONFIG_FILE}. Run "ctx rules update --offline" to remove the file.`;
    problems.push({ file, line: 1, severity: 'warning', message });
  }

  const followedRules: Rule[] = [];
  let totalSize = 0;
  for (const source of config.sources) {
    const { pinned: pinnedSource, problems: fileProblems } = readFollowedFile(root, source.name);
    problems.push(...fileProblems);
    if (pinnedSource !== undefined && pinnedSource.settings !== describeSourceSettings(source)) {
      const message = `The rules of ${source.name} were fetched with other settings. Run "ctx rules update ${source.name}".`;
      problems.push({ file: RULES_CONFIG_FILE, line: source.line, severity: 'error', message });
    }

    const rules = pinnedSource?.rules.map(({ rule }) => rule) ?? [];
    totalSize += measureRules(rules);
    if (totalSize > MAX_TOTAL_RULE_SIZE) {
      const limitText = `${MAX_TOTAL_RULE_SIZE} characters of patterns and globs`;
      const message = `The followed rules exceed ${limitText}. This and later sources are not applied.`;
      problems.push({ file: getFollowedFile(source.name), line: 1, severity: 'error', message });
      break;
    }
    followedRules.push(...rules);
  }
  return followedRules;
}

/**
 * Warns if the rule index is out of date. There is no warning if the project follows no sources and has no ctx block,
 * because such a project hasn't opted in to an index.
 */
export function findIndexProblems(root: string, config: RulesConfig, ruleSet: RuleSet): RuleProblem[] {
  const { file } = findInstructionSource(root, MAIN_INSTRUCTION_FILE);
  const createWarning = (line: number, message: string): RuleProblem[] => [
    { file, line, severity: 'warning', message, kind: 'index' },
  ];
  try {
    const text = readGeneratedText(root, file) ?? '';
    const block = findAgentBlock(text);
    if (block === undefined && config.sources.length === 0) return [];
    if (hasRuleIndex(block, buildRuleIndex(ruleSet, config.indexLines, block?.instructions ?? []))) return [];
    const line = text.slice(0, block?.start ?? 0).split('\n').length;
    const problem =
      block === undefined
        ? "Agents don't see the followed rules, because there is no rule index."
        : 'The rule index is out of date.';
    return createWarning(line, `${problem} Run "ctx rules update --offline".`);
  } catch (error) {
    if (!(error instanceof HubError)) throw error;
    return ruleSet.rules.length === 0 ? [] : createWarning(1, `Can't read the rule index: ${error.message}`);
  }
}
