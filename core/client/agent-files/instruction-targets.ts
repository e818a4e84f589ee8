/**
 * Chooses the instruction files that get the ctx block. Only one file has the full block. Agents that don't read that
 * file get a reference to it, so no agent reads the instructions twice.
 */

import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../base/errors';
import { shellQuote } from '../../base/shell-quote';
import { type Env, userHome } from '../../machine/files/platform';
import { isInstructionFile, MAIN_INSTRUCTION_FILE as MAIN, RULE_INDEX_MARKER } from '../../rules/base/agent-block';
import { findInstructionSource } from '../rules/instruction-source';
import { type Agent, type AgentName, AGENTS } from './agent-configs';
import type { ConfigEdit } from './config-edit';
import {
  emptyBlockEdit,
  importBlockEdit,
  createInstructionEdit,
  mentionsAgentBlock,
  referenceBlockEdit,
  removeAgentBlock,
} from './instruction-block';
import { AGENT_BLOCK_FILES, readAgentFile, type TargetFile } from './target-files';

/** Reads the file in which an instruction file's block belongs, which is another file if it is generated or a link. */
const readSource = (root: string, name: string): string => readAgentFile(root, findInstructionSource(root, name).file);

export const containsRuleIndex = (root: string): boolean => readSource(root, MAIN).includes(RULE_INDEX_MARKER);

/** Matches `@AGENTS.md`, the import syntax of Claude Code and Gemini CLI. */
const MAIN_FILE_IMPORT = /(?:^|\s)@(?:\.{1,2}\/)?AGENTS\.md\b/;
export const importsMainFile = (text: string): boolean => MAIN_FILE_IMPORT.test(text);
/** Matches a ctx block that starts with that import. */
const IMPORT_BLOCK = /begin -->\s+@AGENTS/;

/** Matches the setting that tells Gemini CLI to read AGENTS.md. */
const GEMINI_MAIN_FILE_SETTING = /"(?:contextF|f)ileName"\s*:[^\]}]*"AGENTS\.md"/;

function lstatIfExists(...segments: readonly string[]): fs.Stats | undefined {
  const file = path.join(...segments);
  // A folder such as `.claude` is a file if it is a symlink that Git checked out as text.
  const isInFolder = fs.existsSync(`${path.dirname(file)}/.`);
  return isInFolder ? fs.lstatSync(file, { throwIfNoEntry: false }) : undefined;
}

/** Follows symlinks, even if the final target doesn't exist yet. */
function followSymlinks(file: string, remainingHops = 8): string {
  if (remainingHops === 0 || lstatIfExists(file)?.isSymbolicLink() !== true) return file;
  return followSymlinks(path.resolve(path.dirname(file), fs.readlinkSync(file)), remainingHops - 1);
}

const resolveSource = (root: string, name: string): string =>
  followSymlinks(path.join(root, findInstructionSource(root, name).file));

/** Whether a file links to AGENTS.md, or is generated from the same source. */
const isMainFile = (root: string, name: string): boolean => resolveSource(root, name) === resolveSource(root, MAIN);

/**
 * Whether a CLAUDE.md in `dir` or a parent directory stops Claude Code from reading AGENTS.md. The user-level CLAUDE.md
 * has no such effect.
 */
function hidesMainFile(dir: string, home: string): boolean {
  const names = ['CLAUDE.md', 'CLAUDE.local.md'];
  if (dir !== home) names.push('.claude/CLAUDE.md');
  if (names.some((name) => fs.existsSync(path.join(dir, name)))) return true;
  return dir !== path.dirname(dir) && hidesMainFile(path.dirname(dir), home);
}

function chooseInstructionFile(agentName: AgentName, root: string): string {
  const { instructionFiles } = AGENTS[agentName];
  // `.clinerules` can be a folder, which Zed skips.
  const file =
    instructionFiles.find((name) => lstatIfExists(root, name)?.isDirectory() === false) ??
    instructionFiles.at(-1) ??
    MAIN;

  // Ignore the AGENTS.md import that was added for the rule index. That import is removed along with the rules, so it
  // must not affect which file gets the instructions.
  const text = readAgentFile(root, file).replace(new RegExp(String.raw`${RULE_INDEX_MARKER}\s+@`), '');
  if (MAIN_FILE_IMPORT.test(text) || isMainFile(root, file)) return MAIN;
  if (agentName === 'gemini' && GEMINI_MAIN_FILE_SETTING.test(readAgentFile(root, '.gemini/settings.json')))
    return MAIN;
  return file;
}

/** Creates the target for an edit to an instruction file's block, which may belong in another file. */
export function createBlockTarget(
  root: string,
  name: string,
  edit: ConfigEdit,
  agents: readonly Agent[] = [],
): TargetFile {
  const { file, frontMatter } = findInstructionSource(root, name);
  const dropIfBlank = (text: string | undefined): string | undefined =>
    frontMatter !== undefined && text?.replaceAll('\r\n', '\n') === frontMatter ? undefined : text;
  const insert = (text: string | undefined): string | undefined => {
    const newText = dropIfBlank(edit.insert(text ?? frontMatter));
    // A repository could link this path to a script or to Git's configuration.
    const linkTarget = followSymlinks(path.join(root, file)).replaceAll(path.sep, '/');
    if (newText === text || /\.mdc?$/i.test(linkTarget) || isInstructionFile(linkTarget)) return newText;
    throw new HubError('bad_data', "it links to a file that isn't Markdown");
  };
  return {
    agents,
    file: path.join(root, file),
    inProject: true,
    edit: { insert, remove: (text) => dropIfBlank(edit.remove(text)) },
  };
}

/**
 * Returns the edits that remove a block that an earlier version wrote to the wrong file: to a symlink that was checked
 * out as text, or to a generated file. A generated file's copy of the block from its source stays.
 */
function findMisplacedBlocks(root: string): readonly TargetFile[] {
  const edit = { insert: (text: string | undefined) => text && removeAgentBlock(text), remove: removeAgentBlock };
  const targets: TargetFile[] = [];
  for (const name of AGENT_BLOCK_FILES) {
    if (!mentionsAgentBlock(readAgentFile(root, name)) || lstatIfExists(root, name)?.isFile() !== true) continue;
    const { file, isTextLink } = findInstructionSource(root, name);
    const isMisplaced = isTextLink === true || (file !== name && !mentionsAgentBlock(readAgentFile(root, file)));
    if (isMisplaced) targets.push({ agents: [], file: path.join(root, name), inProject: true, edit });
  }
  return targets;
}

/** Explains which instruction files agents can't read on this machine. */
export function listTextLinks(root: string): string[] {
  return AGENT_BLOCK_FILES.filter((name) => findInstructionSource(root, name).isTextLink).map(
    (name) =>
      `${name} is a symbolic link that Git checked out as text, so agents on this machine can't follow it. ` +
      `Run "git config core.symlinks true", then delete the file and run "git restore ${shellQuote(name)}".`,
  );
}

/**
 * Returns the instruction files to edit.
 * @param agentNames the agents in use
 */
export function findInstructionTargets(
  agentNames: readonly AgentName[],
  root: string,
  env: Env,
  recordFolders: readonly string[] = [],
): readonly TargetFile[] {
  const files = new Set(
    agentNames.length === 0 ? [MAIN] : agentNames.map((agentName) => chooseInstructionFile(agentName, root)),
  );

  const hasClaudeFile = ['CLAUDE.md', '.claude/CLAUDE.md'].some((name) => lstatIfExists(root, name));
  const needsImport = hasClaudeFile
    ? IMPORT_BLOCK.test(readSource(root, 'CLAUDE.md'))
    : hidesMainFile(root, userHome(env));
  if (needsImport && agentNames.includes('claude') && !isMainFile(root, 'CLAUDE.md')) files.add('CLAUDE.md');

  const targets: TargetFile[] = [];
  for (const name of AGENT_BLOCK_FILES) {
    const needsBlock = files.has(name);
    const isAlias = name !== MAIN && isMainFile(root, name);
    if (!needsBlock && (isAlias || !mentionsAgentBlock(readSource(root, name)))) continue;

    const referenceEdit = needsImport && name === 'CLAUDE.md' ? importBlockEdit : referenceBlockEdit;
    const blockEdit = name !== MAIN && files.has(MAIN) ? referenceEdit : createInstructionEdit(recordFolders);
    const agents = agentNames
      .map((agentName) => AGENTS[agentName])
      .filter(({ instructionFiles }) => name !== MAIN && instructionFiles.includes(name));
    targets.push(createBlockTarget(root, name, needsBlock ? blockEdit : emptyBlockEdit, agents));
  }
  return [...targets, ...findMisplacedBlocks(root)];
}
