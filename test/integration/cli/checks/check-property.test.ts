/**
 * Makes random changes to files, attributes and rules, and compares `ctx check` with a simple reference: every new
 * violation is reported, or its file or rule is named, and nothing else is reported.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import * as fc from 'fast-check';
import { checkProjectChange } from '../../../../core/client/rules/check-rule-changes';
import { loadProjectRules } from '../../../../core/client/rules/load-rules';
import { commit, git } from '../../../support/git';
import { removeTempDirs } from '../../../support/processes';
import { createRuleProject, writeFiles } from '../../../support/rule-project';
import { scaled } from '../../../support/scale';

const FOLDERS = ['db', 'db/legacy', 'web', 'db/.context/followed'] as const;
const WORDS = ['alpha', 'beta'] as const;
const ENCODERS = {
  'UTF-8': (text: string) => Buffer.from(text),
  'ISO-8859-1': (text: string) => Buffer.from(text, 'latin1'),
  'UTF-16LE': (text: string) => Buffer.from(text, 'utf16le'),
  'UTF-16': (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le'),
};

const folderArbitrary = fc.constantFrom(...FOLDERS);
const wordsArbitrary = fc.array(fc.constantFrom(...WORDS, 'fine'), { maxLength: 2 });
const formatArbitrary = fc.record({
  encoding: fc.constantFrom(...(Object.keys(ENCODERS) as (keyof typeof ENCODERS)[])),
  newline: fc.constantFrom('\n', '\r\n', '\r'),
  header: fc.constantFrom('', '', '-- \0', 'version https://git-lfs.github.com/spec/v1'),
  attribute: fc.constantFrom('', '', '', 'encoding', 'filter=lfs', 'filter=crypt', 'binary', 'linguist-generated'),
});
/** A file is either moved or rewritten, because Git decides for itself whether doing both is a move. */
const fileArbitrary = fc.record({
  action: fc.constantFrom('add', 'edit', 'edit', 'move', 'keep'),
  folders: fc.tuple(folderArbitrary, folderArbitrary),
  formats: fc.tuple(formatArbitrary, formatArbitrary),
  oldWords: wordsArbitrary,
  newWords: wordsArbitrary,
});
const ruleArbitrary = fc.record({
  scope: fc.constantFrom('', 'db', 'web'),
  excepted: fc.constantFrom(undefined, undefined, '', 'db/legacy'),
  severity: fc.constantFrom('error', 'warning'),
  pattern: fc.constantFrom<'word' | 'other' | 'invalid'>('word', 'word', 'word', 'word', 'other', 'invalid'),
  location: fc.constantFrom('.context/rules', '.context/rules', 'team', 'unlisted'),
});
const ruleChangeArbitrary = fc
  .tuple(ruleArbitrary, ruleArbitrary, fc.subarray(['scope', 'excepted', 'severity', 'pattern', 'location'] as const))
  .map(
    ([before, other, keys]) =>
      [before, { ...before, ...Object.fromEntries(keys.map((key) => [key, other[key]])) }] as const,
  );

type ValueOf<T> = T extends fc.Arbitrary<infer Value> ? Value : never;
type RuleModel = ValueOf<typeof ruleArbitrary>;
type Side = 0 | 1;

interface FileModel {
  readonly path: string;
  readonly lines: readonly string[];
  readonly format: ValueOf<typeof formatArbitrary>;
}

/** Returns a file before and after the change. Each line is unique, so "new" has only one meaning. */
function toVersions(file: ValueOf<typeof fileArbitrary>, id: number): readonly [FileModel | undefined, FileModel] {
  const { action, folders, formats, oldWords, newWords } = file;
  const toLines = (words: readonly string[], age: string) => words.map((word, n) => `${age} ${id}.${n} für ${word}`);
  const lines = [`file ${id} `.repeat(20), ...toLines(oldWords, 'old')];
  const before = { path: `${folders[0]}/${id}.sql`, lines, format: formats[0] };
  if (action === 'keep') return [before, before];
  if (action === 'move') return [before, { ...before, path: `${folders[1]}/${id}.sql` }];
  const after = { ...before, lines: [...lines, ...toLines(newWords, 'new')], format: formats[1] };
  return [action === 'add' ? undefined : before, after];
}

function toFiles(files: readonly FileModel[], rules: readonly RuleModel[]): Record<string, string | Buffer> {
  const contents = files.map(({ path: file, lines, format: { encoding, newline, header, attribute } }) => {
    const text = [...(header === '' ? [] : [header]), ...lines, ''].join(newline);
    // Without a byte order mark, only the attribute tells UTF-16 from binary data.
    const isUnmarked = encoding === 'UTF-16LE' && attribute !== 'encoding';
    return [file, ENCODERS[isUnmarked ? 'UTF-16' : encoding](text)] as const;
  });
  const attributes = files.map(({ path: file, format: { attribute, encoding } }) =>
    [file, attribute === 'encoding' ? `working-tree-encoding=${encoding}` : attribute].join(' '),
  );
  const ruleFiles = rules.map(({ scope, severity, pattern, location }, index) => {
    const forbid = { word: `${WORDS[index]}$`, other: `never${index}`, invalid: '(' }[pattern];
    const settings = `globs: '${path.posix.join(scope, '**/*.sql')}'\nforbid: '${forbid}'\nseverity: ${severity}`;
    return [`${location}/${WORDS[index]}.md`, `---\n${settings}\n---\n# Rule ${index}\n`] as const;
  });
  const exceptions = rules.flatMap(({ excepted }, index) =>
    excepted === undefined
      ? []
      : [{ rule: WORDS[index], reason: 'Why', ...(excepted !== '' && { paths: [excepted] }) }],
  );
  return {
    ...Object.fromEntries<string | Buffer>([...contents, ...ruleFiles]),
    '.gitattributes': `${attributes.join('\n')}\n`,
    '.context/rules.yml': `folders: [team]\nexceptions: ${JSON.stringify(exceptions)}\n`,
    'team/.keep': '',
  };
}

const isInside = (file: string, folder: string): boolean => folder === '' || file.startsWith(`${folder}/`);
const covers = ({ scope, excepted, pattern, location }: RuleModel, file: string): boolean =>
  pattern === 'word' &&
  location !== 'unlisted' &&
  isInside(file, scope) &&
  (excepted === undefined || !isInside(file, excepted));

describe('ctx check, compared with a reference', () => {
  after(removeTempDirs);

  it('reports every new violation, or names its file or rule', async () => {
    const project = createRuleProject();
    git(project, 'init', '-q');
    const seen = { reported: 0, hidden: 0, named: 0 };
    const property = fc.property(
      fc.array(fileArbitrary, { minLength: 6, maxLength: 10 }),
      fc.tuple(ruleChangeArbitrary, ruleChangeArbitrary),
      fc.constantFrom('working tree', 'staged', 'base'),
      async (changes, rules, mode) => {
        const files = changes.map(toVersions);
        const write = (side: Side): void => {
          for (const name of fs.readdirSync(project.dir).filter((entry) => entry !== '.git'))
            fs.rmSync(path.join(project.dir, name), { recursive: true });
          const versions = files.flatMap((pair) => pair[side] ?? []);
          writeFiles(
            project,
            toFiles(
              versions,
              rules.map((pair) => pair[side]),
            ),
          );
        };
        const save = (): void => {
          fs.writeFileSync(path.join(project.dir, 'stamp'), git(project, 'count-objects'));
          commit(project);
        };
        write(0);
        save();
        write(1);
        if (mode === 'staged') git(project, 'add', '-A');
        if (mode === 'base') save();
        const options = { staged: mode === 'staged', base: mode === 'base' ? 'HEAD~' : undefined };
        const check = await checkProjectChange(project.dir, loadProjectRules(project.dir), options);

        const toKeys = (violations: typeof check.violations): string[] =>
          violations.map(({ file, rule, lineText }) => `${rule.id} ${file} ${lineText.replace('f\uFFFDr', 'für')}`);
        const reported = toKeys(check.violations);
        const hidden = toKeys(check.weakenedRules.flatMap((weakened) => weakened.hiddenViolations));
        const allowed = new Set<string>();
        for (const [index, word] of WORDS.entries()) {
          const [oldRule, newRule] = rules[index] ?? assert.fail();
          const isRuleNamed = check.weakenedRules.some(({ id }) => id === word);
          if (JSON.stringify(oldRule) === JSON.stringify(newRule)) assert.ok(!isRuleNamed, `${word} is unchanged`);
          for (const [before, after] of files) {
            const isFileNamed = check.problems.some(
              ({ file, message }) => file === after.path && !message.startsWith('Only partly'),
            );
            // A file with a filter is compared with nothing, so only its filter explains a warning.
            if (isFileNamed) assert.equal(after.format.attribute, 'filter=crypt');
            for (const line of after.lines.filter((text) => text.endsWith(word))) {
              const key = `${word} ${after.path} ${line}`;
              const isOld = (rule: RuleModel): boolean =>
                before?.lines.includes(line) === true && (before.path === after.path || covers(rule, before.path));
              const isNewNow = covers(newRule, after.path) && !isOld(newRule) && !isOld(oldRule);
              const wasNew = covers(oldRule, after.path) && !isOld(oldRule);
              if (isNewNow || wasNew) allowed.add(key);
              // A rule that had another pattern for the old path also makes a moved line old.
              const isExcused = before?.lines.includes(line) === true && oldRule.pattern === 'other';
              if (isNewNow && !isExcused) assert.ok(reported.includes(key) || isFileNamed, `${key} is reported`);
              if (wasNew && !isFileNamed && !reported.includes(key)) {
                const isUnreadable = after.format.attribute === 'filter=crypt' && isRuleNamed;
                assert.ok(hidden.includes(key) || isUnreadable, `${key} is listed as hidden`);
              }
            }
          }
        }
        assert.deepEqual(
          [...reported, ...hidden].filter((key) => !allowed.has(key)),
          [],
        );
        seen.reported += reported.length;
        seen.hidden += hidden.length;
        seen.named += check.problems.length;
      },
    );
    await fc.assert(property, { numRuns: scaled(30, 1000), endOnFailure: true });
    assert.ok(
      Object.values(seen).every((count) => count > 0),
      JSON.stringify(seen),
    );
  });
});
