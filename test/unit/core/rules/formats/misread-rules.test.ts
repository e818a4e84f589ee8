import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { formatRuleFile, toRuleDefinition } from '../../../../../core/rules/formats/format-rule';
import { parseRuleFile } from '../../../../../core/rules/formats/rule-file';
import { assertFast, makeRule } from '../../../../support/rules';
import { scaled } from '../../../../support/scale';

const parse = (text: string, file = '.context/rules/a.md') => parseRuleFile(text, { file, name: 'a' });
const withSettings = (settings: string): string => `---\n${settings}\n---\n# Title\n`;
const listValues = (settings: string): unknown[] => makeRule('a', settings).checks.map(({ value }) => value);
const listProblems = (text: string, file?: string): string =>
  parse(text, file)
    .problems.map(({ line, severity, message }) => `${line} ${severity} ${message}`)
    .join('\n');

describe('front matter in an unusual form', () => {
  const settings = "globs: '*.ts'\nforbid: bad";

  it('is accepted where its meaning is clear', () => {
    for (const start of [
      `<!-- SPDX-License-Identifier: MIT -->\n---\n${settings}\n---`,
      `<!--\nCopyright\n-->\n\n<!-- markdownlint-disable -->\n---\n${settings}\n---`,
      `${settings}\n---`,
      `---\n---\n${settings}\n---`,
      `----\n${settings}\n----`,
      `---\n${settings}\n...`,
      `---\ndescription:\nglobs:\nalwaysApply: false\n---\n---\ndescription: x\n${settings}\n---`,
      "---\nglobs: '*.ts'\n---\n\n---\nforbid: bad\n---",
    ]) {
      const { rule, problems } = parse(`${start}\n# Title`);
      assert.deepEqual([problems, rule?.title, rule?.globs, rule?.checks.length], [[], 'Title', ['*.ts'], 1], start);
    }
  });

  it('gets a message with its line otherwise', () => {
    const cases = [
      [`# Title\n---\n${settings}\n---`, 3],
      [`${settings}\n\n# Title`, 1],
      [`—\n${settings}\n—\n# Title`, 2],
      ['+++\nforbid = "bad"\n+++\n# Title', 2],
      [`\`\`\`yaml\n${settings}\n\`\`\`\n# Title`, 2],
      ["---\nglobs: '*.ts'\n---\nforbid: bad\n# Title", 4],
    ] as const;
    for (const [text, line] of cases)
      assert.match(listProblems(text), new RegExp(`^${line} error .* no effect here`), text);
  });

  it("isn't found in ordinary text", () => {
    for (const text of [
      `# Title\n\n\`\`\`yaml\n---\n${settings}\n---\n\`\`\``,
      'Note: keep it short\n---\ntext',
      '# Title\nrequire: a test for each bug',
      '<!-- comment -->\n---\nNote: text\n---',
    ])
      assert.deepEqual([listProblems(text), parse(text).rule?.scope], ['', 'always'], text);
  });
});

describe('settings that ctx could misread', () => {
  it('reads a mapping in every common notation', () => {
    const expected = { pattern: '\\bx[A-Z]', unless: 'SAFETY:', skip: ['tests', 'comments'] };
    for (const settings of [
      "forbid:\n  pattern: '\\bx[A-Z]'\n  unless: 'SAFETY:' # why\n  skip: [tests, comments]",
      'forbid:\n\tPattern: \\bx[A-Z]\n\tUNLESS: SAFETY:\n\tskip: Comments, test',
      'forbid:\n- pattern: "\\bx[A-Z]"\n  unless: ["SAFETY:"]\n  skip:\n  - tests\n  - comments',
      "forbid: { pattern: '\\bx[A-Z]', unless: 'SAFETY:', skip: [tests, comments] }",
      "forbid: [\n  { pattern: '\\bx[A-Z]', unless: 'SAFETY:', skip: tests comments },\n]",
      "forbid:\n  - { pattern: '\\bx[A-Z]', unless: 'SAFETY:', skip: [tests, comments] }",
    ])
      assert.deepEqual(listValues(settings), [expected], settings);
  });

  it('still reads a pattern that looks like a mapping', () => {
    assert.deepEqual(listValues("forbid:\n- TODO: x\n- 'fix: y'\n- pattern: z"), ['TODO: x', 'fix: y', 'z']);
    assert.deepEqual(listValues('forbid: message: x'), ['message: x']);
  });

  it('accepts exclude, delimited patterns and globs separated by spaces', () => {
    assert.deepEqual(makeRule('a', "globs: '**'\nexclude: [a/, '!*.md']").globs, ['!a/', '!*.md']);
    assert.deepEqual(listValues("forbid: ['/a\\.b/i', '/c/g', '/assets/img', '/d/e/']"), [
      '(?i)a\\.b',
      'c',
      '/assets/img',
      '/d/e/',
    ]);
    assert.deepEqual(makeRule('a', 'appliesTo: a\nignore: b\nchecks:\n  forbid: c').globs, ['a', '!b']);
    const cases = [
      ['*.ts *.{js, jsx}', ['*.ts', '*.{js, jsx}']],
      ['src/** docs/ !a.md', ['src/**', 'docs/', '!a.md']],
      ['*.ts;*.tsx', ['*.ts', '*.tsx']],
      ['|\n  Dockerfile\n  Makefile', ['Dockerfile', 'Makefile']],
      ['**/My Notes/*.md, **/* copy.ts', ['**/My Notes/*.md', '**/* copy.ts']],
      ['Screenshot\\ *.png', ['Screenshot\\ *.png']],
    ] as const;
    for (const [globs, expected] of cases) assert.deepEqual(makeRule('a', `globs: ${globs}`).globs, expected);
    assert.ok(makeRule('a', 'globs: Screenshot\\ *.png').matchesPath('Screenshot 1.png'));
  });

  it('reads an unquoted range of characters as a pattern instead of a list', () => {
    for (const pattern of ['[A-Z]', '[^\\x00-\\x7F]', '[а-яА-Я]', '[a-z0-9_]'])
      assert.deepEqual(listValues(`forbid: ${pattern}`), [pattern]);
    assert.deepEqual(listValues('forbid: [e-mail]'), ['e-mail']);
  });

  it('removes the quotes of a word processor, Markdown or cmd.exe from globs', () => {
    for (const globs of ['“*.a, *.b”', '[‘*.a’, ‘*.b’]', '`*.a`, `*.b`', `"'*.a,*.b'"`, '\n- `*.a`\n- „*.b“'])
      assert.deepEqual(makeRule('a', `globs: ${globs}`).globs, ['*.a', '*.b'], globs);
  });

  it('accepts quoted patterns and unusual globs that only resemble a mistake', () => {
    for (const settings of [
      "forbid: ['`npm`', '“a”']",
      'forbid: [“”]',
      String.raw`require: ['a$|\$b', '[$]a', 'a$\nb', '\Q$a\E', 'App\\Models', '"(?:\\.|b)"', '\bcafés\b']`,
      "globs: ['.env', '.github', '.*', '*.[ch]', 'app/(auth)/**', 'routes/$', 'a/\\*.md']",
      'description: |\n  require: a test\nforbid: a',
      'forbid: a\nenabled: true\nexamples:\n  pass:\n  - |\n    require: b',
    ])
      assert.equal(listProblems(withSettings(settings)), '', settings);
  });

  it('reports the rest with their lines', () => {
    const cases = [
      ['forbid: `a`', /^2 error .*straight single quotes/],
      ['forbid: “a”', /^2 error .*straight single quotes/],
      ['forbid: [‘a’, ‘b’]', /^2 error .*straight single quotes/],
      ["forbidCommit:\n- r'a'", /^2 error .*straight single quotes/],
      ['require:\n  pattern: a\n  when: ‘b’', /^4 error .*straight single quotes/],
      ["forbid: '$_GET'", /^2 error .*dollar sign/],
      ["require: 'a|${b}'", /^2 error .*dollar sign/],
      ["forbid: 'console\\\\.log'", /^2 error .*backslash/],
      ["forbid: '\\\\bany\\\\b'", /^2 error .*backslash/],
      ["forbid: '\\bcafé\\b'", /^2 error .*outside ASCII/],
      ['globs: .ts', /^2 warning .*Write "\*\.ts"/],
      ['exclude: .md', /^2 warning .*Write "\*\.md"/],
      ['globs: src\\*.ts', /^2 warning .*forward slashes/],
      ["globs: '*.(ts|tsx)'", /^2 warning .*\{a,b\}/],
      ["globs: '*.{ts|tsx}'", /^2 warning .*\{a,b\}/],
      ["globs: '*.[ts,tsx]'", /^2 warning .*\{a,b\}/],
      ["globs: '.*\\.ts'", /^2 warning .*regular expression/],
      ["globs: '^src/'", /^2 warning .*regular expression/],
      ['check:\n  forbid: a', /^3 error "forbid" has no effect inside "check"/],
      ['rules:\n- maxLines: 5', /^3 error "maxLines" has no effect inside "rules"/],
      ['description: b\n  forbid: a', /^3 error "forbid" has no effect inside "description"/],
      ['globs: b\n  forbid: a', /^3 error "forbid" has no effect inside "globs"/],
      ['forbid: a\nenabled: false', /^3 warning .*ctx rules off/],
      ['forbid: a\ndisabled: true', /^3 warning .*ctx rules off/],
      ['exlude: a', /^2 error .*"exclude"/],
      ['checks:\n- forbid: a', /^2 error .*no effect/],
      ['checks:\n  forbd: a', /^3 error .*"forbid"/],
      ['forbidden: a', /^2 error .*"forbid"/],
      ['globs: Dockerfile *.yml', /^2 warning .*one glob/],
      ['globs: src/a.ts src/b.ts', /^2 warning .*one glob/],
      ["forbid: '(?s)a.*b'", /^2 error .*one line at a time/],
      ["forbid: 'a[\\s\\S]*b'", /^2 error .*one line at a time/],
      ["forbid: '\\r$'", /^2 error .*never matches/],
      ['forbid: /debugger/', /^2 error .*slashes/],
      ['forbid: a\nskip: tests', /^3 error .*belongs inside/],
      ['forbid: a\nmessage: b', /^3 warning .*belongs inside/],
      ['forbid: a\nfail: a', /^3 warning .*belongs inside/],
      ['forbid:\n  pattern: a\n  unles: b', /^4 error .*"unless"/],
      ['forbid:\n  patern: a', /^3 error .*"pattern"/],
      ['forbid: { pattern: a, except: b }', /^2 error .*Unknown setting "except"/],
      ['forbid:\n- a\n- pattern: b\n  skip: [docs]', /^5 error .*Can't skip "docs"/],
      ["forbid:\n  pattern: a\n  when: '('", /^4 error Invalid when pattern/],
      ['forbid:\n  pattern: a\n  pattern: b', /^4 error .*twice/],
      ['forbid:\n  unless: a', /^2 error .*"pattern" setting is missing/],
      ["forbid: { pattern: 'a, skip: tests }", /^2 error .*single quotes/],
      ["forbid: 'a'\n  unless: 'b'", /^2 error /],
      ["forbid:\n  pattern: (a)\n  fix: '$2'", /^4 error .*no group/],
      ["forbid:\n  pattern: (a)\n  fix: '\\1'", /^4 error .*write \$1/],
      ['forbid:\n  pattern: a\n  fix: "b\\nc"', /^4 error .*line break/],
      ...[
        '$args',
        '$agrs',
        '{args}',
        '$&',
        '$`',
        '$<args>',
        '$+{args}',
        '${args:-x}',
        '$(1)',
        '$01',
        '\\g<1>',
        '\\0',
        '\\U$1',
      ].map((fix) => [`forbid:\n  pattern: (?P<args>a)\n  fix: 'f(${fix})'`, /^4 error .*Invalid fix/] as const),
      ['forbid:\n  pattern: a\n  fix:', /^4 error .*single quotes/],
      ['require:\n  pattern: a\n  fix: b', /^4 error .*Only forbid/],
    ] as const;
    for (const [settings, expected] of cases) assert.match(listProblems(withSettings(settings)), expected, settings);
  });

  it("stays silent about other tools' settings", () => {
    assert.equal(listProblems(withSettings('owner: me\ntags: [a]\nforbid: a')), '');
    assert.equal(listProblems(withSettings('files: a\nwhen: editing'), '.cursor/rules/a.mdc'), '');
  });

  it('returns a rule that it can write and read back, or an error with a line, for any front matter', async () => {
    const names = [
      'forbid',
      'require',
      'globs',
      'exclude',
      'owner',
      'checks',
      'pattern',
      'unless',
      'skip',
      'fix',
      'message',
    ];
    const values = [
      'a',
      'tests',
      "'b'",
      '"c"',
      '[a, b]',
      '{ pattern: a }',
      '{ pattern: a, fix: b }',
      '/a/i',
      '*.a *.b',
      '',
      '$1',
      '|',
    ];
    const value = fc.oneof(
      { weight: 5, arbitrary: fc.constantFrom(...values) },
      {
        weight: 1,
        arbitrary: fc.string({ unit: fc.constantFrom(...'a *&!|>\'"#:,[]{}()\\/-'.split('')), maxLength: 6 }),
      },
    );
    const setting = fc
      .tuple(fc.constantFrom('', '', '  ', '  ', '- ', '  - ', '    ', '\t'), fc.constantFrom(...names), value)
      .map(([indent, name, text]) => `${indent}${name}: ${text}`);
    const line = fc.oneof(
      { weight: 8, arbitrary: setting },
      { weight: 1, arbitrary: fc.constantFrom('---', '<!--', '-->', '', '- a') },
    );
    const property = fc.property(fc.array(line, { maxLength: 6 }), (lines) => {
      const text = withSettings(lines.join('\n'));
      const { rule, problems } = parse(text);
      for (const problem of problems) assert.ok(problem.line >= 1 && problem.line <= text.split('\n').length);
      assert.equal(
        rule === undefined,
        problems.some(({ severity }) => severity === 'error'),
      );
      if (rule === undefined) return;
      const again = parse(formatRuleFile(toRuleDefinition(rule), rule.otherSettings)).rule;
      const summarize = (read = rule): unknown => [read.globs, toRuleDefinition(read).checks, read.otherSettings];
      assert.ok(again);
      assert.deepEqual(summarize(again), summarize());
    });
    const quotedLines = ['globs: |', "  '*.a'", "  '*.b'"];
    assert.deepEqual(parse(withSettings(quotedLines.join('\n'))).rule?.globs, ['*.a', '*.b']);
    await fc.assert(property, { seed: 1, numRuns: scaled(1000, 50_000) });
  });

  it('takes linear time', () => {
    assertFast(() => {
      for (const filler of ['<!--\n', '---\n', 'a: b\n', '```\n', ' ', 'forbid: '])
        parse(filler.repeat(120_000 / filler.length));
      for (const filler of ['a ', '[ ', '{ ', '*.a '])
        parse(withSettings(`globs: x${filler.repeat(4_900 / filler.length)}`));
      parse(withSettings(`forbid:${'\n- pattern: a'.repeat(1_000)}`));
    }, 4000);
  });
});

describe('a mapping in the place of a scalar', () => {
  const VALUES = [
    ' { match: WIP }',
    ' {"match":"WIP"} # why',
    ' { match: \\d{3}[a] }',
    ' [a, { match: WIP }]',
    '\n  match: WIP',
    '\n  any:\n    - WIP',
    '\n  - a\n  - { match: WIP }',
    "\n  - match: 'WIP'",
    '\n  - regex: WIP',
    '\n  - match: WIP',
    '\n  Match: WIP',
    ' !!map { match: WIP }',
    ' &name { match: WIP }',
    '\n  - any:\n    - WIP',
  ];
  const SETTINGS = [
    ...['forbid', 'require', 'multilineForbid', 'forbidCommit', 'requireCommit', 'maxLines'],
    ...['forbidChange', 'requireChange', 'onlyChangedBy', 'checks:\n  forbidCommit'],
    ...['globs', 'exclude', 'severity', 'message'].map((name) => `forbidCommit: a\n${name}`),
    ...['when', 'unless', 'skip', 'message', 'fix'].map((name) => `forbid:\n  pattern: a\n  ${name}`),
    ...['addedLine', 'exceptAuthors', 'on'].map((name) => `alsoChange:\n  files: a\n  ${name}`),
    'forbid:\n  pattern',
    'alsoChange:\n  files',
  ];

  for (const setting of SETTINGS) {
    it(`is an error in ${setting.replaceAll(/\s+/g, ' ')}`, () => {
      const indent = /\n( *).*$/.exec(setting)?.[1] ?? '';
      for (const value of VALUES) {
        const text = withSettings(`${setting}:${value.replaceAll('\n', `\n${indent}`)}`);
        assert.match(listProblems(text), /^\d+ error Invalid /m, text);
      }
    });
  }

  it('is an error inside another mapping on one line, and as the title', () => {
    for (const settings of [
      "checks: { forbidCommit: { pattern: 'WIP' } }",
      'checks: { requireCommit: [{ pattern: a }] }',
      'forbidCommit: match: WIP',
      'requireCommit: Regex: a',
      'checks: { requireChange: { files: a } }',
      'forbid: { pattern: { a: b } }',
      'forbid: [{ pattern: a, unless: { a: b } }]',
      'alsoChange: { files: { a: b } }',
      'onlyChangedBy: { authors: [{ name: bot }] }',
      'onlyChangedBy:\n  authors:\n    - name: bot',
    ])
      assert.match(listProblems(withSettings(settings)), /^\d+ error Invalid /, settings);
    assert.match(listProblems('---\nforbid: a\ndescription: { en: b }\n---\nText'), /^3 error Invalid description/);
  });

  it('leaves alone the scalars that look like one', () => {
    for (const kind of ['forbid', 'forbidCommit']) {
      for (const pattern of ['123', 'TODO: x', '{{.*}}', '{a,b}', '{id:.*}', '{}', '[^: ]', '{ passive: false'])
        assert.deepEqual(listValues(`${kind}: ${pattern}`), [pattern]);
      for (const pattern of ['Co-authored-by: .+', 'WIP:', '^(feat|fix): .+', 'http://a'])
        assert.deepEqual(listValues(`${kind}:\n  - ${pattern}`), [pattern]);
      assert.deepEqual(listValues(`${kind}: ['{ a: b }', 'c,{d: e}']`), ['{ a: b }', 'c,{d: e}']);
      assert.deepEqual(listValues(`checks: { ${kind}: ['{ a: b }', 1.10] }`), ['{ a: b }', '1.10']);
    }
  });

  it('rejects an item that may be either, until it is quoted', () => {
    const text = withSettings('forbid:\n  - privileged: true');
    assert.deepEqual(listValues("forbid:\n  - 'privileged: true'"), ['privileged: true']);
    assert.match(listProblems(text), /^2 error All of "privileged: true" is read as one pattern/);
  });
});

describe('a rule that ctx may have misread', () => {
  const mistakes = [
    'checks:\n  forbids: WIP',
    'check:\n  forbids: WIP',
    'check: { forbid: WIP }',
    'forbids: WIP',
    'severty: error\nforbid: WIP',
    'forbid:\n  - text: WIP',
    'forbid: WIP\nglobs: .ts',
    'forbid: WIP\nalwaysApply: false',
  ];

  it('is invalid in any rule folder', () => {
    for (const file of ['.context/rules/a.md', '.claude/rules/a.md'])
      for (const settings of mistakes) assert.equal(parse(withSettings(settings), file).rule, undefined, settings);
    assert.equal(parse(withSettings('severity: error\nchecks:\n  prohibit: WIP')).rule, undefined);
  });

  it('stays valid for a follower, and in an old commit', () => {
    for (const options of [{ source: 'platform' }, { isLenient: true }]) {
      for (const settings of mistakes) {
        const { rule, problems } = parseRuleFile(withSettings(settings), { file: 'a.md', name: 'a', ...options });
        assert.ok(rule !== undefined && problems.some(({ kind }) => kind === 'misread'), settings);
      }
    }
  });

  it("isn't one that only has another tool's settings", () => {
    for (const settings of ['requires: [node]', 'required: true', 'path: src', 'example: a', 'globs: .ts'])
      assert.ok(parse(withSettings(settings), '.cursor/rules/a.mdc').rule, settings);
  });
});
