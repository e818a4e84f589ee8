/** Reads the setting of a check about commit messages. */

import { HubError } from '../../base/errors';
import type { Pattern } from '../patterns/patterns';
import type { CheckCompiler } from './check-kind';
import { readSettingPatterns, type RuleSetting } from './rule-settings';

/** Matches a line such as `- pattern: WIP` or `unless: Revert`. */
const MAPPING_FIELD = /^[\s[{-]*(?:pattern|unless|message)\s*:\s/;

/**
 * Reads patterns that are matched against a whole message.
 * @throws HubError `bad_data`
 */
export function readCommitPatterns(name: string, setting: RuleSetting, { compilePattern }: CheckCompiler): Pattern[] {
  // A mapping would otherwise be taken for a pattern that never matches.
  if (setting.lines.some((line) => MAPPING_FIELD.test(line))) {
    throw new HubError('bad_data', 'Expected a pattern or a list of patterns, each in single quotes.');
  }
  return readSettingPatterns(setting).map((source) => compilePattern(source, name, 'text'));
}
