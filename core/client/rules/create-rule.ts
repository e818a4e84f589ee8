/** Creates a rule file in `.context/rules`. */

import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../base/errors';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { withFileErrors } from '../../machine/files/file-errors';
import { requireCheckedOut } from '../../machine/git/sparse-checkout';
import { formatRuleFile, type RuleDefinition } from '../../rules/formats/format-rule';
import { type Rule, RULES_DIR } from '../../rules/formats/model';
import { parseRuleFolders } from '../../rules/formats/rule-folder';
import { findWrongExamples } from '../../rules/rule-examples';
import type { ProjectRules } from './load-rules';

/** Builds the rule file's text and parses the result, so that an invalid rule is never written. */
export function buildRuleFile(
  name: string,
  definition: RuleDefinition,
): { readonly rule: Rule; readonly text: string; readonly warnings: readonly string[] } {
  const text = formatRuleFile(definition);
  const ruleFile = { file: `${RULES_DIR}/${name}.md`, pathInFolder: `${name}.md`, read: () => Buffer.from(text) };
  const {
    rules: [rule],
    problems,
  } = parseRuleFolders([ruleFile]);
  const [problem] =
    rule === undefined ? problems.filter(({ severity }) => severity === 'error') : findWrongExamples(rule);
  if (problem !== undefined) throw new HubError('bad_data', problem.message);
  if (rule?.name !== name) throw new HubError('usage', `"${name}" is reserved. Choose another rule name.`);
  return { rule, text, warnings: problems.map(({ message }) => message) };
}

/**
 * Writes the rule file.
 * @returns false if the file already has this text
 */
export async function writeRuleFile(
  root: string,
  rule: Rule,
  text: string,
  projectRules: ProjectRules,
  shouldOverwrite = false,
): Promise<boolean> {
  const file = path.join(root, rule.file);
  const sameNameRule = projectRules.localRules.find(
    ({ name, file: ruleFile }) => name === rule.name && ruleFile !== rule.file,
  );
  if (sameNameRule !== undefined) {
    throw new HubError(
      'cannot_create',
      `${sameNameRule.file} already defines "${rule.name}". Edit it, or choose another name.`,
    );
  }

  await requireCheckedOut(path.dirname(file));
  const stats = withFileErrors('write', rule.file, () => {
    for (const folder of [path.dirname(path.dirname(file)), path.dirname(file)]) {
      if (fs.lstatSync(folder, { throwIfNoEntry: false })?.isSymbolicLink() !== true) continue;
      throw new HubError('cannot_create', `${folder} is a symbolic link. Replace it with a real folder.`);
    }
    fs.mkdirSync(path.dirname(file), { recursive: true });
    return fs.lstatSync(file, { throwIfNoEntry: false });
  });

  if (stats?.isFile() === true && withFileErrors('read', rule.file, () => fs.readFileSync(file, 'utf8')) === text)
    return false;
  if (stats !== undefined && !shouldOverwrite) {
    throw new HubError('cannot_create', `${rule.file} already exists. Edit it, or use --force to replace it.`);
  }
  await writeFileAtomic(file, text, { expected: { stats } });
  return true;
}
