/** Sets up projects that write, share and follow rules, for use in CLI tests. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { git } from './git';
import { type CliProject, newProject, succeeded } from './projects';

export const TIMESTAMP_RULE = `---
globs: '**/*.sql'
forbid: '(?i)\\bTIMESTAMP\\b'
severity: error
---
# Use TIMESTAMPTZ, never TIMESTAMP

Two regions disagreed by an hour.
`;

export interface SourceJson {
  readonly name: string;
  readonly version: string;
  readonly reviewed: boolean;
  readonly changes: readonly { kind: string; rule: string; author: string | null; reason: string | null }[];
  readonly flags: readonly { rule: string; kind: string }[];
  readonly warnings: readonly string[];
}

export async function newRepository(name: string): Promise<CliProject> {
  const project = await newProject(name);
  git(project, 'init', '-q');
  return project;
}

export function writeProjectFile({ dir }: CliProject, file: string, text: string | Uint8Array): void {
  fs.mkdirSync(path.dirname(path.join(dir, file)), { recursive: true });
  fs.writeFileSync(path.join(dir, file), text);
}

export const readProjectFile = ({ dir }: CliProject, file: string): string =>
  fs.readFileSync(path.join(dir, file), 'utf8');

export const writeRule = (project: CliProject, name: string, text: string): void =>
  writeProjectFile(project, `.context/rules/${name}.md`, text);

export async function runJson<T>(project: CliProject, ...args: readonly string[]): Promise<T> {
  return JSON.parse(succeeded(await project.ctx([...args, '--json'])).stdout) as T;
}

/** Runs `ctx rules update` in a project that follows a single rule source. */
export async function updateSource(project: CliProject): Promise<SourceJson> {
  const [source] = (await runJson<{ sources: SourceJson[] }>(project, 'rules', 'update')).sources;
  assert.ok(source);
  return source;
}

export const summarizeChanges = ({ changes }: SourceJson): string[] =>
  changes.map(({ kind, rule }) => `${kind} ${rule}`).sort();

export async function listRuleTitles(project: CliProject): Promise<Record<string, string>> {
  const { rules } = await runJson<{ rules: { id: string; title: string }[] }>(project, 'rules');
  return Object.fromEntries(rules.map(({ id, title }) => [id, title]));
}

/** Returns the text of every file that ctx writes when a project follows rules. */
export function snapshotRuleFiles({ dir }: CliProject): Record<string, string> {
  const followed = path.join(dir, '.context/followed');
  const pinned = fs.existsSync(followed) ? fs.readdirSync(followed).map((name) => `.context/followed/${name}`) : [];
  const files = ['AGENTS.md', '.context/rules.yml', ...pinned].filter((file) => fs.existsSync(path.join(dir, file)));
  return Object.fromEntries(files.map((file) => [file, fs.readFileSync(path.join(dir, file), 'utf8')]));
}

/**
 * Asserts that a command exits with the given code and leaves the followed rules unchanged.
 * @returns the command's output
 */
export async function assertNoChange(project: CliProject, code: number, ...args: readonly string[]): Promise<string> {
  const before = snapshotRuleFiles(project);
  const { code: actual, stdout, stderr } = await project.ctx(args);
  assert.equal(actual, code, `${args.join(' ')}\n${stdout}${stderr}`);
  assert.deepEqual(snapshotRuleFiles(project), before);
  return stdout + stderr;
}
