/** Projects with rule files, for tests of `ctx check` and `ctx rules`. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import type { RuleProblem } from '../../core/rules/formats/model';
import { tempDir } from './processes';
import { type CliProject, projectAt } from './projects';

type Files = Readonly<Record<string, string | Buffer>>;

interface CheckOutput {
  readonly errors: number;
  readonly warnings: number;
  readonly violations: readonly { readonly file: string; readonly line: number; readonly rule: string }[];
  readonly ignores: readonly object[];
  readonly problems: readonly RuleProblem[];
  readonly uncheckedRules: readonly string[];
}

export function writeFiles({ dir }: Pick<CliProject, 'dir'>, files: Files): void {
  for (const [name, content] of Object.entries(files)) {
    const file = path.join(dir, name);
    fs.mkdirSync(path.dirname(file), { recursive: true });
    fs.writeFileSync(file, content);
  }
}

export function createRuleProject(files: Files = {}): CliProject {
  const dir = path.join(tempDir(), 'project');
  fs.mkdirSync(path.join(dir, '.context'), { recursive: true });
  writeFiles({ dir }, files);
  return projectAt(dir);
}

export async function readCheck(
  project: CliProject,
  ...args: string[]
): Promise<CheckOutput & { code: number | null }> {
  const { code, stdout, stderr } = await project.ctx(['check', '--json', ...args]);
  assert.equal(stderr, '');
  return { ...(JSON.parse(stdout) as CheckOutput), code };
}
