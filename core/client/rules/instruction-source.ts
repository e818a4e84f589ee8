/**
 * Finds the file that should get the ctx block in place of an instruction file such as `AGENTS.md`. The instruction
 * file itself must not be edited if another tool generates it, or if it is a symlink that Git checked out as text.
 */

import fs from 'node:fs';
import path from 'node:path';
import { normalizeNewlines } from '../../base/decode';
import { splitPage } from '../../documents/records/read-front-matter';
import { listDirectory, readSmallFile } from '../../machine/files/regular-file';
import { toRelativePath } from '../../machine/files/relative-path';
import {
  AGENT_BLOCK_BEGIN,
  AGENT_BLOCK_END,
  MAIN_INSTRUCTION_FILE,
  ROOT_INSTRUCTION_FILES,
} from '../../rules/base/agent-block';
import { hasGeneratedHeader, readHeader } from '../../rules/base/generated-header';

export interface InstructionSource {
  /** The path relative to the project. */
  readonly file: string;
  /** Whether the instruction file is a symlink that Git checked out as a text file, as it usually does on Windows. */
  readonly isTextLink?: boolean;
  /** If the instruction file is generated, tells the user how to get the block into it. */
  readonly regenerateAdvice?: string;
  /** The text that a new file must start with. */
  readonly frontMatter?: string;
}

const RULER: InstructionSource = { file: '.ruler/ctx.md', regenerateAdvice: 'Run "ruler apply"' };
const APM: InstructionSource = {
  file: '.apm/instructions/ctx.instructions.md',
  regenerateAdvice: 'Run "apm compile"',
  frontMatter: '---\ndescription: Team knowledge and rules from ctx\napplyTo: "**"\n---\n',
};
const FALLBACK_FILE = '.context/agent-instructions.md';
const OTHER_GENERATOR: InstructionSource = {
  file: FALLBACK_FILE,
  regenerateAdvice: `Have its generator include or mention ${FALLBACK_FILE}`,
};

/** @returns undefined if the file is missing or unreadable. The code that edits the file reports such errors. */
function tryReadText(root: string, file: string): string | undefined {
  try {
    return fs.existsSync(path.join(root, file)) ? readSmallFile(path.join(root, file)) : undefined;
  } catch {
    return undefined;
  }
}

/** Splits off the ctx block, even a malformed one. */
function splitBlock(text: string): { readonly block: string; readonly rest: string } {
  const start = text.indexOf(AGENT_BLOCK_BEGIN);
  const end = text.indexOf(AGENT_BLOCK_END, start);
  if (start === -1 || end === -1) return { block: '', rest: text };
  return {
    block: text.slice(start + AGENT_BLOCK_BEGIN.length, end),
    rest: text.slice(0, start) + text.slice(end + AGENT_BLOCK_END.length),
  };
}

const MAX_LINK_LENGTH = 1024;
const MAX_LINK_HOPS = 8;

/**
 * Returns the target if the file is a symlink that Git checked out as text. Such a file has only the target's path,
 * without a final newline. Earlier versions of ctx appended their block to that.
 */
function readTextLink(root: string, file: string): string | undefined {
  const { block, rest } = splitBlock(tryReadText(root, file) ?? '');
  const target = block === '' ? rest : rest.replace(/\r?\n\r?\n$/, '');
  const isOneLineOfText = /^[^\s@#].*$/.test(target); // Not a heading or an `@file` import.
  if (target.length > MAX_LINK_LENGTH || !isOneLineOfText) return undefined;

  const resolvedPath = toRelativePath(root, path.resolve(root, path.dirname(file), target));
  const isMarkdownPath = /^[\w./-]+\.md$/i.test(target);
  return isMarkdownPath || fs.existsSync(path.join(root, resolvedPath)) ? resolvedPath : undefined;
}

const BLANK_OR_COMMENT = /^(?:<!--.*-->)?$/;

const toTextLines = (text: string): string[] =>
  text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => !BLANK_OR_COMMENT.test(line));

/**
 * Finds the Rulesync root rule that an instruction file is a copy of. Rulesync adds no header, so the copy is
 * recognized by having a line in common.
 */
function findRulesyncSource(root: string, text: string | undefined): InstructionSource | undefined {
  const folder = '.rulesync/rules';
  for (const name of listDirectory(path.join(root, folder)).filter((fileName) => fileName.endsWith('.md'))) {
    const file = `${folder}/${name}`;
    const { fields, body } = splitPage(normalizeNewlines(tryReadText(root, file) ?? ''));
    if (fields.get('root') !== 'true') continue;
    const lines = new Set(toTextLines(splitBlock(body).rest));
    // Unrelated files often have a horizontal rule in common.
    lines.delete('---');
    const isCopy = text === undefined || lines.size === 0 || toTextLines(text).some((line) => lines.has(line));
    if (isCopy) return { file, regenerateAdvice: 'Run "rulesync generate"' };
  }
  return undefined;
}

/** If a tool such as Ruler, APM or Rulesync generates the file, returns the source file to write the block to. */
function findGenerator(root: string, file: string): InstructionSource | undefined {
  const exists = (name: string): boolean =>
    fs.lstatSync(path.join(root, name), { throwIfNoEntry: false }) !== undefined;
  const isRootFile = ROOT_INSTRUCTION_FILES.includes(file);
  if (isRootFile && !exists(file)) {
    // Generated files are often ignored by Git, so a new clone doesn't have them yet.
    if (fs.existsSync(path.join(root, '.ruler/ruler.toml'))) return RULER;
    return listDirectory(path.join(root, path.dirname(APM.file))).length > 0
      ? APM
      : findRulesyncSource(root, undefined);
  }

  const text = tryReadText(root, file);
  if (text === undefined) return undefined;
  const header = readHeader(splitBlock(text).rest);
  if (header.some((line) => /^<!-- (?:Generated by Ruler|Source: \.ruler\/)/.test(line))) return RULER;
  if (header.some((line) => line.startsWith('<!-- Generated by APM CLI'))) return APM;

  const rulesyncSource = isRootFile ? findRulesyncSource(root, text) : undefined;
  return rulesyncSource ?? (hasGeneratedHeader(header) ? OTHER_GENERATOR : undefined);
}

/** Follows symlinks that Git checked out as text. Both paths are relative to the project. */
export function followTextLinks(root: string, startFile: string): string {
  let file = startFile;
  for (let hopCount = 0; hopCount < MAX_LINK_HOPS; hopCount++) {
    const target = readTextLink(root, file);
    if (target === undefined) break;
    file = target;
  }
  return file;
}

/** @param instructionFile an instruction file, relative to the project */
export function findInstructionSource(root: string, instructionFile: string): InstructionSource {
  const file = followTextLinks(root, instructionFile);
  return { file, ...findGenerator(root, file), isTextLink: file !== instructionFile };
}

/** Lists the generated instruction files that don't have the current block yet, with the fix for each. */
export function listStaleGeneratedFiles(root: string): string[] {
  const messagesByFile = new Map<string, string>();
  const existingFiles = ROOT_INSTRUCTION_FILES.filter((name) => fs.existsSync(path.join(root, name)));
  for (const name of existingFiles.length > 0 ? existingFiles : [MAIN_INSTRUCTION_FILE]) {
    const { file, regenerateAdvice, isTextLink } = findInstructionSource(root, name);
    if (regenerateAdvice === undefined || isTextLink === true || messagesByFile.has(file)) continue;

    const text = tryReadText(root, name) ?? '';
    const expectedLines = toTextLines(splitBlock(tryReadText(root, file) ?? '').block);
    const { block } = splitBlock(text);
    const actualLines = new Set(toTextLines(block === '' ? text : block));

    // A generator may drop the block's markers, or only point to the file.
    const hasAllLines = expectedLines.every((line) => actualLines.has(line));
    const isCurrent =
      block === ''
        ? hasAllLines || text.includes(FALLBACK_FILE)
        : hasAllLines && actualLines.size === new Set(expectedLines).size;
    if (!isCurrent)
      messagesByFile.set(file, `${name} is generated, so ctx keeps its block in ${file}. ${regenerateAdvice}.`);
  }
  return [...messagesByFile.values()];
}
