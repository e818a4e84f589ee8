/**
 * Applies random fixes to files with random encodings, line endings and attributes. A file is either fixed, with every
 * byte outside the matches intact, or it is untouched and named.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import * as fc from 'fast-check';
import { commit, git } from '../../../support/git';
import { removeTempDirs } from '../../../support/processes';
import { createRuleProject, writeFiles } from '../../../support/rule-project';
import { scaled } from '../../../support/scale';

interface Encoding {
  /** The name for `working-tree-encoding`. */
  readonly name: string;
  readonly letters: readonly string[];
  /** Returns undefined if the encoding lacks a character. */
  readonly encode: (text: string) => Buffer | undefined;
}

const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');
const utf32 = (text: string): Buffer => Buffer.from(Uint32Array.from(text, (char) => char.codePointAt(0) ?? 0).buffer);
const unicode = (name: string, encode: Encoding['encode']): Encoding => ({ name, letters: ['é', '能', '😀'], encode });

/** @param table the bytes of each letter, written out so that the expected result doesn't depend on ctx's tables */
const legacy = (name: string, table: Readonly<Record<string, string>>): Encoding => ({
  name,
  letters: Object.keys(table),
  encode: (text) => {
    const bytes = text.replaceAll(/[^\0-\x7F]/gu, (letter) => table[letter] ?? '?');
    return bytes.includes('?') ? undefined : Buffer.from(bytes, 'latin1');
  },
});

const ENCODINGS = [
  unicode('UTF-8', (text) => Buffer.from(text)),
  unicode('UTF-8', (text) => Buffer.from(`\uFEFF${text}`)),
  unicode('UTF-16LE', utf16),
  unicode('UTF-16', (text) => utf16(`\uFEFF${text}`).swap16()),
  unicode('UTF-32', (text) => utf32(`\uFEFF${text}`)),
  unicode('UTF-32BE', (text) => utf32(text).swap32()),
  legacy('ISO-8859-1', { é: '\xE9', ß: '\xDF' }),
  legacy('ISO-8859-9', { é: '\xE9', ğ: '\xF0' }),
  legacy('windows-1252', { é: '\xE9', '€': '\x80', '“': '\x93' }),
  legacy('KOI8-R', { ж: '\xD6' }),
  // The second byte of each of these is a backslash or an at sign.
  legacy('CP932', { 能: '\x94\\', 機: '\x8B@' }),
  legacy('GBK', { 乗: '\x81\\', 丂: '\x81@' }),
  legacy('BIG5', { 功: '\xA5\\', 一: '\xA4@' }),
];
const BINARY_ATTRIBUTES = ['binary', '-text -diff', 'filter=lfs', 'filter=crypt'];
const PATTERNS = ['old', '[\\\\]', '@', ' +$', 'f[(]([^()]*)[)]'];
const FIXES = ['', 'new', '/', 'é', '€', '[$0]'];
const WORDS = ['old', '\\', '@', ' ', 'f(', ')', 'x', '\n', '\r\n', '\r'];

const fileArbitrary = fc.constantFrom(...ENCODINGS).chain((encoding) =>
  fc.record({
    encoding: fc.constant(encoding),
    // Without a byte order mark, only the attribute tells wide text from binary data.
    isDeclared: /[LB]E$/.test(encoding.name) ? fc.constant(true) : fc.boolean(),
    attribute: fc.oneof(
      { weight: 4, arbitrary: fc.constantFrom('', 'text', 'text=auto', 'eol=crlf', 'eol=lf', '-text', '-diff') },
      { weight: 1, arbitrary: fc.constantFrom(...BINARY_ATTRIBUTES) },
    ),
    mode: fc.constantFrom(0o644, 0o755, 0o600),
    // Without a letter, nothing would tell a legacy encoding from UTF-8.
    text: fc
      .array(fc.constantFrom(...WORDS, ...encoding.letters), { minLength: 8, maxLength: 25 })
      .map((words) => `A title ${encoding.letters[0]}.\n${words.join('')}`),
  }),
);

function replaceMatches(text: string, pattern: string, fix: string): string {
  const replaceInLine = (line: string): string =>
    line.replaceAll(new RegExp(pattern, 'g'), (match) => fix.replace('$0', () => match));
  return text.replaceAll(/[^\n\r]+/g, replaceInLine);
}

describe('ctx check --fix on random files', () => {
  after(removeTempDirs);

  it('changes only the matches, once, or else names the file', async () => {
    const project = createRuleProject({ 'README.md': '' });
    git(project, 'init', '-q', '-b', 'main');
    commit(project);
    const counts = { fixed: 0, named: 0 };
    const scenario = fc.record({
      pattern: fc.constantFrom(...PATTERNS),
      fix: fc.constantFrom(...FIXES),
      files: fc.array(fileArbitrary, { minLength: 25, maxLength: 25 }),
    });
    const property = fc.property(scenario, async ({ pattern, fix, files }) => {
      const toPath = (index: number): string => path.join(project.dir, `${index}.txt`);
      const readFiles = (): Buffer[] => files.map((_, index) => fs.readFileSync(toPath(index)));
      writeFiles(project, {
        '.context/rules/a.md': `---\nglobs: '*.txt'\nforbid: { pattern: '${pattern}', fix: '${fix}' }\n---\n# A\n`,
        '.gitattributes': files
          .map(
            ({ attribute, isDeclared, encoding }, index) =>
              `${index}.txt ${attribute} ${isDeclared ? `working-tree-encoding=${encoding.name}` : ''}\n`,
          )
          .join(''),
      });
      for (const [index, { encoding, text, mode }] of files.entries()) {
        fs.writeFileSync(toPath(index), encoding.encode(text) ?? assert.fail(text));
        fs.chmodSync(toPath(index), mode);
      }
      const readModes = (): number[] => files.map((_, index) => fs.statSync(toPath(index)).mode);
      const originals = readFiles();
      const modes = readModes();
      const { stderr } = await project.ctx(['check', '--all', '--fix']);
      const results = readFiles();
      for (const [index, { encoding, text, attribute }] of files.entries()) {
        const fixedText = replaceMatches(text, pattern, fix);
        const isNamed = stderr.includes(`Didn't fix ${index}.txt.`);
        const description = JSON.stringify({ ...files[index], encoding: encoding.name, isNamed });
        assert.deepEqual(results[index], isNamed ? originals[index] : encoding.encode(fixedText), description);
        if (fixedText === text) continue;
        counts[isNamed ? 'named' : 'fixed']++;
        const isUnsafe = BINARY_ATTRIBUTES.includes(attribute) || replaceMatches(fixedText, pattern, fix) !== fixedText;
        if (isUnsafe || encoding.name.startsWith('UTF')) assert.equal(isNamed, isUnsafe, description);
      }
      await project.ctx(['check', '--all', '--fix']);
      assert.deepEqual([readFiles(), readModes()], [results, modes]);
    });
    await fc.assert(property, { numRuns: scaled(12, 300), endOnFailure: true });
    assert.ok(counts.fixed > 20 && counts.named > 20, JSON.stringify(counts));
  });
});
