import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { formatRuleFile, toRuleDefinition } from '../../../../../core/rules/formats/format-rule';
import { isRuleName, toRuleName } from '../../../../../core/rules/formats/model';
import { getRuleNameFromPath, parseRuleFile } from '../../../../../core/rules/formats/rule-file';
import { parseRuleFolders } from '../../../../../core/rules/formats/rule-folder';
import { assertFast, makeRule } from '../../../../support/rules';

const parse = (text: string, file = '.context/rules/a.md') => parseRuleFile(text, { file, name: 'a' });
const withSettings = (settings: string): string => `---\n${settings}\n---\n# Title\n`;
const toFile = (name: string, bytes: Buffer | string) => ({
  file: name,
  pathInFolder: name,
  read: () => Buffer.from(bytes),
});

const RULE = String.raw`---
globs:
  - '**/*.sql'
  - '!db/legacy/**'
forbid: '(?i)\bTIMESTAMP\b'
severity: error
examples:
  pass: ['at TIMESTAMPTZ']
  fail: at timestamp
---
# Use TIMESTAMPTZ

Clocks change.
`;

describe('rule files', () => {
  const variants = {
    'as written': RULE,
    'with CRLF and a BOM': `\uFEFF${RULE.replaceAll('\n', '\r\n')}`,
    'in UTF-16LE': Buffer.from(`\uFEFF${RULE}`, 'utf16le'),
    'in UTF-16BE': Buffer.from(`\uFEFF${RULE}`, 'utf16le').swap16(),
    'with tabs': RULE.replaceAll('\n  ', '\n\t').replace('forbid: ', 'forbid:\t'),
    'in other letter case': RULE.replaceAll(/globs|forbid|severity|error|pass/g, (word) => word.toUpperCase()),
    'without quotes': RULE.replaceAll("'", ''),
    'with double quotes': RULE.replaceAll("'", '"'),
    'with comments and blank lines': `\n${RULE.replace('error', 'error # for now\n\n# examples').replace('---', '--- ')}`,
  };
  for (const [name, bytes] of Object.entries(variants)) {
    it(`reads a rule ${name}`, () => {
      const { rules, problems } = parseRuleFolders([toFile('a.md', bytes)]);
      assert.deepEqual(problems, []);
      assert.deepEqual(rules.map(toRuleDefinition), [
        {
          title: 'Use TIMESTAMPTZ',
          body: 'Clocks change.',
          scope: 'globs',
          globs: ['**/*.sql', '!db/legacy/**'],
          checks: [{ kind: 'forbid', value: String.raw`(?i)\bTIMESTAMP\b` }],
          severity: 'error',
          examples: { pass: ['at TIMESTAMPTZ'], fail: ['at timestamp'] },
        },
      ]);
    });
  }

  it('reads globs in every common notation', () => {
    for (const settings of [
      'globs: *.ts,src/*.{js,jsx}',
      'globs:*.ts, src/*.{js,jsx} # code',
      'globs: [*.ts, src/*.{js,jsx}]',
      'globs: "*.ts", "src/*.{js,jsx}"',
      'globs: [\n  "*.ts",\n  "src/*.{js,jsx}",\n]',
      "description: Style: it's strict\napplyTo: '*.ts, src/*.{js,jsx}'",
      'paths:\n- *.ts\n- "src/*.{js,jsx}"',
      '  paths:\n    - *.ts\n    # a comment\n    - src/*.{js,jsx}',
    ]) {
      assert.deepEqual(makeRule('a', settings).globs, ['*.ts', 'src/*.{js,jsx}'], settings);
    }
  });

  it('keeps unquoted patterns as written', () => {
    for (const pattern of ['[A-Z]+Error', '1.10', 'TODO: x', '\\d{3}', '!important', '@ts-ignore']) {
      assert.deepEqual(toRuleDefinition(makeRule('a', `forbid: ${pattern}`)).checks, [
        { kind: 'forbid', value: pattern },
      ]);
    }
  });

  it('gives each format the scope that its tool gives it', () => {
    const cases = [
      ['.context/rules/a.md', '', 'always'],
      ['.claude/rules/a.md', '', 'always'],
      ['.cursor/rules/a.mdc', 'description: x\nglobs:\nalwaysApply: false', 'on-demand'],
      ['.cursor/rules/a/RULE.md', '', 'on-demand'],
      ['standards/a.mdc', '', 'on-demand'],
      ['.cursor/rules/a.mdc', 'globs: *.ts\nalwaysApply: true', 'always'],
      ['.cursor/rules/a.mdc', 'globs: *.ts\nalwaysApply: false', 'globs *.ts'],
      ['.github/instructions/a.instructions.md', '', 'on-demand'],
      ['.github/instructions/a.instructions.md', 'applyTo: "**"', 'always'],
      ['web/.cursor/rules/a.mdc', 'globs: *.ts,src/*.js', 'globs web/**/*.ts web/src/*.js'],
      ['web/.cursor/rules/a.mdc', 'alwaysApply: true', 'globs web/**'],
    ] as const;
    for (const [file, settings, expected] of cases) {
      const { rule } = parse(withSettings(settings), file);
      assert.equal([rule?.scope, ...(rule?.globs ?? [])].join(' '), expected, `${file} ${settings}`);
      if (expected === 'on-demand') assert.equal(rule?.matchesPath('a.ts'), false);
    }
  });

  it('takes the title from the heading, the description or the first line', () => {
    const texts = [
      '## One\ntext',
      '---\ndescription: Two\n---\ntext',
      '- Three\n- more',
      '---\ndescription: Four\n---',
    ];
    assert.deepEqual(
      texts.map((text) => parse(text).rule?.title),
      ['One', 'Two', 'Three', 'Four'],
    );
  });

  it('reports each mistake with its line', () => {
    const cases: readonly (readonly [string, RegExp])[] = [
      ["forbid: '(a'", /missing closing/],
      ["forbid: 'a(?!b)'", /lookahead/],
      ["forbid: '(a)\\1'", /backreferences/],
      ["forbid: 'a\\nb'", /one line at a time/],
      ["forbid: 'a|'", /matches empty text/],
      ["require: '^.{0,72}$'", /To limit a length/],
      ["forbid: ''", /matches empty text/],
      ["forbid: 'a", /quote/],
      ["forbid: ['a', 'b'", /list of patterns/],
      ['forbid: color #fff', /single quotes/],
      ['forbid: #pragma once', /single quotes/],
      ['forbid:', /pattern/],
      ["globs: ['*.ts'", /bracket/],
      ['severity: fatal\nforbid: a', /error or warning/],
      ['examples: { good: a }\nforbid: a', /pass/],
      ['alwaysApply: maybe', /true or false/],
      ['globs *.ts', /name: value/],
    ];
    for (const [settings, message] of cases) {
      const { rule, problems } = parse(withSettings(`description: x\n${settings}`));
      assert.equal(rule, undefined, settings);
      assert.deepEqual(
        problems.map(({ line, severity }) => [line, severity]),
        [[3, 'error']],
        settings,
      );
      assert.match(problems[0]?.message ?? '', message);
    }
    assert.match(parse('---\nglobs: a\n# Title').problems[0]?.message ?? '', /no closing/);
    assert.match(parse(withSettings('forbid: a\nForbid: b')).problems[0]?.message ?? '', /twice/);
  });

  it('rejects a misspelled setting, and accepts the settings of other tools', () => {
    const { rule, problems } = parse(withSettings('tags: [a]\nseverity: high\nfrobid: a'));
    assert.equal(rule, undefined);
    assert.deepEqual(
      problems.map(({ line, severity }) => [line, severity]),
      [[4, 'error']],
    );
  });

  it('accounts for every file of a folder', () => {
    const {
      rules,
      problems,
      skippedFiles: skipped,
    } = parseRuleFolders([
      toFile('Go Style.mdc', 'a'),
      toFile('go-style.md', 'b'),
      toFile('go-style.instructions.md', withSettings('applyTo: a\nforbid: a')),
      toFile('README.md', 'c'),
      toFile('empty.md', ''),
      toFile('logo.png', '\0'),
      toFile('binary.md', '\0'),
      toFile('merged.md', '# A\n<<<<<<< HEAD\n'),
      toFile('merging.md', '# A\n```\n<<<<<<< HEAD\n```'),
    ]);
    assert.deepEqual(
      rules.map(({ id }) => id),
      ['go-style', 'merging'],
    );
    assert.deepEqual(
      problems.map(({ file, line }) => `${file}:${line}`),
      ['go-style.instructions.md:1', 'binary.md:1', 'merged.md:2'],
    );
    assert.deepEqual(skipped.map(({ file }) => file).sort(), ['README.md', 'empty.md', 'go-style.md', 'logo.png']);
  });

  it('derives names that are safe in paths and Markdown', async () => {
    const paths = ['API/Errors.mdc', 'api/RULE.md', 'Übung_1.md', '../a --> `b`.md'];
    assert.deepEqual(paths.map(getRuleNameFromPath), ['api-errors', 'api', 'übung_1', 'a-b']);
    await fc.assert(
      fc.property(fc.string({ unit: 'binary', maxLength: 20 }), (text) => {
        const name = toRuleName(text);
        assert.ok(name === '' || isRuleName(name));
        assert.doesNotMatch(name, /[\s/\\<>`:\p{C}]|\.\.|--|^[.-]/u);
      }),
    );
  });

  it('rejects oversized rules quickly', () => {
    assertFast(() => {
      for (const text of [
        'a'.repeat(200_000),
        withSettings(`description: ${'a'.repeat(20_000)}`),
        withSettings(`forbid: '(${'ab'.repeat(400)}){1000}'`),
        withSettings(`forbid: '${'a{1000}'.repeat(100)}'`),
        withSettings(`forbid: '${'a'.repeat(1001)}'`),
        withSettings(`forbid:${'\n  - a'.repeat(21)}`),
        withSettings(`globs: ${'['.repeat(10_000)}`),
      ]) {
        assert.equal(parse(text).problems[0]?.severity, 'error', text.slice(0, 30));
      }
      const read = (): never => assert.fail('no file should be read');
      const files = Array.from({ length: 1001 }, (_, index) => ({ file: 'f', pathInFolder: `${index}.md`, read }));
      assert.match(parseRuleFolders(files).problems[0]?.message ?? '', /limit is 1000/);
      for (const filler of [' ', '\n', '\t\n', '#', '-', '"']) parse(`---\na: b\n---\n#${filler.repeat(60_000)}x`);
    });
  });

  it('stops reading a folder whose patterns are too large in total, even if the rules are invalid', () => {
    const text = withSettings(`forbid:${"\n  - 'a{1000}b{900}'".repeat(19)}\n  - '('`);
    const files = Array.from({ length: 1000 }, (_, index) => toFile(`${index}.md`, text));
    assertFast(
      () => assert.match(parseRuleFolders(files).problems.at(-1)?.message ?? '', /later rules were not read/),
      5000,
    );
  });

  it('reads back what it writes', async () => {
    const text = fc.string({ unit: fc.constantFrom(...'a \'"#:,[{-\\\n\t\u2028é'.split('')), maxLength: 12 });
    const patterns = fc.array(
      text.map((value) => `x${value.replaceAll(/[[{\\]/g, '\\$&').replaceAll('\n', '')}`),
      { maxLength: 3 },
    );
    await fc.assert(
      fc.property(patterns, patterns, fc.array(text), (forbid, require, pass) => {
        const rule = {
          ...toRuleDefinition(makeRule('a', 'globs: "*.{a,b}, it\'s/**"')),
          body: '---\nglobs: x\n---',
          checks: [
            ...['y', ...forbid].map((value) => ({ kind: 'forbid', value })),
            ...require.map((value) => ({ kind: 'require', value })),
          ],
          examples: { pass, fail: [] },
        };
        const parsed = parse(formatRuleFile(rule));
        assert.deepEqual(parsed.problems, []);
        assert.deepEqual(parsed.rule && toRuleDefinition(parsed.rule), rule);
      }),
    );
  });

  it('returns a rule or a problem with its location for any front matter', async () => {
    const keys = ['\nglobs:', '\nforbid:', '\nrequire: ', '\nexamples:', '\n  - ', '\n---', '\r', '\t', '__proto__'];
    const unit = fc.constantFrom(...keys, ...'a *&!|>\'"#:,[]{}()\\?%@'.split(''));
    await fc.assert(
      fc.property(fc.string({ unit, maxLength: 25 }), (settings) => {
        const text = withSettings(settings);
        const { rule, problems } = parse(text);
        assert.notEqual(
          rule !== undefined,
          problems.some(({ severity }) => severity === 'error'),
        );
        for (const { line } of problems) assert.ok(line >= 1 && line <= text.split(/[\r\n]/).length);
      }),
      { numRuns: 1000 },
    );
  });
});
