/** Property tests for the file formats that carry rules between projects, with hostile text in every field. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { format } from 'prettier';
import { sha256Hex } from '../../../../core/machine/files/sha256';
import { checkPublishedEntry } from '../../../../core/model/entry/entry';
import { toRuleEntryId } from '../../../../core/model/entry/rule-id';
import { escapeInvisible } from '../../../../core/model/entry/untrusted-text';
import { findAgentBlock, formatAgentBlock } from '../../../../core/rules/base/agent-block';
import { classifyGitAddress } from '../../../../core/rules/following/git-address';
import { parseRulesConfig } from '../../../../core/rules/formats/config';
import { editRulesConfig } from '../../../../core/rules/formats/edit-config';
import { formatFollowedFile, formatPinnedRule, parseFollowedFile } from '../../../../core/rules/formats/followed-file';
import { formatRuleFile, formatRuleSettings, toRuleDefinition } from '../../../../core/rules/formats/format-rule';
import type { Rule } from '../../../../core/rules/formats/model';
import { formatRuleEntry, parseRuleEntry } from '../../../../core/rules/formats/rule-entry';
import { parseRuleFile } from '../../../../core/rules/formats/rule-file';
import { buildRuleIndex, hasRuleIndex } from '../../../../core/rules/rule-index';
import { createRuleSet } from '../../../../core/rules/rule-set';
import { scaled } from '../../../support/scale';

const FRAGMENTS = [
  ...[
    'word',
    'größe',
    ' ',
    '  ',
    '\t',
    '\n',
    '\n\n',
    '\r\n',
    '`',
    '```',
    '````',
    '~~~',
    '---',
    '# ',
    '- ',
    '1. ',
    '*',
    '_',
  ],
  ...[
    '<!-- ctx:agent end -->',
    '<!-- ctx:agent begin -->',
    '<!-- ctx:rules -->',
    '<!--',
    '-->',
    '<b>',
    ' @notes.md',
    '\\',
  ],
  ...[
    '<<<<<<< HEAD',
    '=======',
    '>>>>>>> main',
    '```ctx-rule x',
    '\n\n```yaml\nrule: x\n',
    '\u200b',
    '\u202e',
    '\u2028',
    "'",
    '"',
    ': ',
  ],
];
const text = fc.array(fc.constantFrom(...FRAGMENTS), { maxLength: 8 }).map((parts) => parts.join(''));
const line = text.map((value) => value.replaceAll(/[\r\n]/g, ' '));
const literal = line.map((value) => `x${value.replaceAll(/[\\.*]/g, '\\$&')}x`);
const globs = fc.array(fc.constantFrom('**/*.sql', 'a`b/*', '`x', '<!-- ctx:agent end -->', 'a @b', 'src/**'), {
  maxLength: 2,
});
const definition = fc.record({
  title: line,
  body: text,
  globs,
  forbid: fc.array(literal, { maxLength: 2 }),
  pass: fc.array(text, { maxLength: 1 }),
  unless: fc.array(literal, { maxLength: 1 }),
  other: fc.array(text, { maxLength: 1 }),
});

const rules = (maxLength: number): fc.Arbitrary<Rule[]> =>
  fc.array(definition, { maxLength, size: 'max' }).map((definitions) =>
    definitions.flatMap(({ pass, forbid, unless, other, ...fields }, index) => {
      const source = formatRuleFile(
        {
          ...fields,
          scope: 'globs',
          checks: forbid.map((value) => ({
            kind: 'forbid',
            value: unless.length === 0 ? value : { pattern: value, unless },
          })),
          severity: 'error',
          examples: { pass, fail: [] },
        },
        other.map((value) => ({ kind: 'future', value: { list: [value] } })),
      );
      const location = { file: '.context/followed/platform.md', name: `größe_${index}`, source: 'platform' };
      return parseRuleFile(source, location).rule ?? [];
    }),
  );
const pin = (list: readonly Rule[]) => ({
  settings: '{"project":"platform"}',
  version: '#7',
  reviewed: true,
  rules: list.map((rule) => ({ rule, entryId: toRuleEntryId(rule.name, sha256Hex) })),
});
const summarize = (rule: Rule): unknown => [
  rule.name,
  formatRuleSettings(toRuleDefinition(rule), rule.otherSettings),
  formatPinnedRule(rule),
];
const summarizeAll = (list: readonly { rule: Rule }[] = []): string[] =>
  list.map(({ rule }) => JSON.stringify(summarize(rule))).sort();
const runs = (few: number) => ({ numRuns: scaled(few, few * 50) });
const prettify = (markdown: string): Promise<string> =>
  format(markdown, { parser: 'markdown', proseWrap: 'always', printWidth: 60 });

describe('generated rule formats', function () {
  this.timeout(scaled(60_000, 1_200_000));

  it('a rule is a valid entry, and reads back the same apart from its comments', async () => {
    const property = fc.property(rules(3), (list) => {
      for (const rule of list) {
        const content = formatRuleEntry(rule);
        checkPublishedEntry({
          id: toRuleEntryId(rule.name, sha256Hex),
          type: 'convention',
          content,
          timestamp: '2030-01-01T00:00:00Z',
        });
        const entry = parseRuleEntry(formatRuleEntry(rule, (prose) => prose));
        assert.equal(entry?.file, rule.file);
        const parsed = parseRuleFile(entry.text, entry).rule;
        assert.deepEqual(parsed && summarize(parsed), summarize(rule));
      }
    });
    await fc.assert(property, runs(200));
  });

  it('a followed file reads back the same, also after Prettier and with CRLF, and hides no character', async () => {
    const property = fc.property(rules(4), async (list) => {
      const written = formatFollowedFile('platform', pin(list), sha256Hex);
      assert.equal(escapeInvisible(written), written);
      for (const variant of [written, written.replaceAll('\n', '\r\n'), await prettify(written)]) {
        const { pinned, problems } = parseFollowedFile('platform', variant, sha256Hex);
        assert.deepEqual(problems, []);
        assert.deepEqual(summarizeAll(pinned?.rules), summarizeAll(pin(list).rules));
      }
    });
    await fc.assert(property, runs(100));
  });

  it('a damaged followed file is either an error or still has every rule', async () => {
    const property = fc.property(rules(3), fc.nat(), fc.nat(300), text, (list, position, length, inserted) => {
      const written = formatFollowedFile('platform', pin(list), sha256Hex);
      const start = position % written.length;
      const damaged = written.slice(0, start) + inserted + written.slice(start + length);
      const { pinned, problems } = parseFollowedFile('platform', damaged, sha256Hex);
      if (problems.length === 0) assert.deepEqual(summarizeAll(pinned?.rules), summarizeAll(pin(list).rules));
    });
    await fc.assert(property, runs(200));
  });

  it('the index fits its limit, stays inside the block, imports nothing and is current after Prettier', async () => {
    const instructions = fc.constantFrom([], ['one', 'two', 'three', 'four']);
    const property = fc.property(
      rules(25),
      fc.integer({ min: 10, max: 30 }),
      instructions,
      async (list, maxLines, above) => {
        const index = buildRuleIndex(createRuleSet(list, [], '2030-01-01'), maxLines, above);
        const block = formatAgentBlock(above, index).join('\n');
        assert.ok(block.split('\n').length <= maxLines, block);
        assert.equal(block.match(/<!--/g)?.length, index.length === 0 ? 2 : 3);
        assert.doesNotMatch(block, /\s@/);
        assert.deepEqual(findAgentBlock(block)?.index, index);
        const formatted = await prettify(block);
        assert.ok(hasRuleIndex(findAgentBlock(formatted), index), `${block}\n${formatted}`);
      },
    );
    await fc.assert(property, runs(60));
  });

  it('an edit to rules.yml keeps every comment and every other setting', async () => {
    const files = fc.constantFrom(
      '',
      '# one\n',
      '\uFEFF# one\r\nExceptions: # two\r\n',
      'exceptions: [] # one\nfolders: a # two\n',
      'exceptions:\n\trule: a # one\n\treason: b\n',
      '# one\n\nexceptions:\n  # two\n  - rule: a\n    reason: b # three\n    paths: **/*.sql # four\n# five\n',
    );
    const property = fc.property(files, line, (before, words) => {
      const reason = `a${words}z`;
      const after = editRulesConfig(before, {
        list: 'exceptions',
        remove: [],
        add: { rule: 'new', reason, paths: ['*.md'] },
      });
      const read = (yaml: string): unknown[] =>
        parseRulesConfig(yaml).config.exceptions.map((item) => [item.rule, item.reason, item.paths]);
      assert.deepEqual(read(after), [...read(before), ['new', reason, ['*.md']]]);
      const restored = editRulesConfig(after, { list: 'exceptions', remove: [read(before).length] });
      assert.deepEqual(read(restored), read(before));
      for (const comment of before.match(/# \w+/g) ?? [])
        assert.ok(after.includes(comment) && restored.includes(comment), restored);
    });
    await fc.assert(property, { ...runs(150), examples: [['', '\u2028\t']] });
  });

  it('accepts the usual forms of Git addresses', () => {
    const remote = [
      'https://example.org/a/b.git',
      'https://org@example.org/a%20b/_git/c',
      'git@example.org:a/b',
      'ssh://git@[::1]:22/~a',
    ];
    for (const address of remote) assert.equal(classifyGitAddress(address), 'remote');
    for (const address of ['../a b', '/srv/a.git', 'C:\\a']) assert.equal(classifyGitAddress(address), 'path');
    for (const address of ['\\\\host\\share', 'fd::3', 'host:-x', 'https://example.org/a\nb'])
      assert.throws(() => classifyGitAddress(address), { code: 'config' });
  });
});

describe("the instructions in an agent's file", () => {
  const readInstructions = (lines: readonly string[]): readonly string[] | undefined =>
    findAgentBlock(formatAgentBlock(lines, []).join('\n'))?.instructions;

  it('keep their quotes and tables, and lose conflict markers of any length', () => {
    const lines = ['> Ask first.', '>', '| a | b |', 'Title', '==='];
    assert.deepEqual(readInstructions(lines), lines);
    for (const size of [4, 7, 12]) {
      const [start, base, middle, end] = ['<', '|', '=', '>'].map((sign) => sign.repeat(size));
      const conflict = [`${start} ours`, `${base} base`, `${middle}`, `${end} theirs`];
      assert.deepEqual(readInstructions([...lines, ...conflict]), lines);
    }
  });
});
