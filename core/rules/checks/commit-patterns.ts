/** Reads the setting of a check about commit messages. */

import { HubError } from '../../base/errors';
import type { Pattern } from '../patterns/patterns';
import type { CheckCompiler } from './check-kind';
import { startsWithFieldName } from './misplaced-mapping';
import { readSettingPatterns, type RuleSetting } from './rule-settings';

/**
 * Reads patterns that are matched against a whole message.
 * @throws HubError `bad_data`
 */
export function readCommitPatterns(name: string, setting: RuleSetting, { compilePattern }: CheckCompiler): Pattern[] {
  if (startsWithFieldName(setting.lines[0] ?? '')) {
    throw new HubError('bad_data', 'Expected a pattern or a list of patterns, each in single quotes.');
  }
  return readSettingPatterns(setting).map((source) => compilePattern(source, name, 'text'));
}
