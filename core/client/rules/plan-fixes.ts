/** Decides whether a file's fixes are safe, and what they change. `ctx check --fix` and the quick fix both ask here. */

import fs from 'node:fs';
import path from 'node:path';
import { HubError } from '../../base/errors';
import { readSmallFile } from '../../machine/files/regular-file';
import { toRelativePath } from '../../machine/files/relative-path';
import { findConflictMarkerLine } from '../../model/context-files/conflict-markers';
import { toSingleLine } from '../../model/entry/untrusted-text';
import { applyFixes, isFixable, type TextFix } from '../../rules/apply-fixes';
import { hasBinaryExtension, isLfsPointer } from '../../rules/base/lfs';
import { decodeSourceText, isUnicodeEncoding, mayBeBinary } from '../../rules/base/source-text';
import { checkText, type RuleViolation } from '../../rules/check';
import { encodeFix } from '../../rules/encode-fix';
import type { Rule } from '../../rules/formats/model';
import { compileGlobs } from '../../rules/patterns/globs';
import { findWrongExamples } from '../../rules/rule-examples';
import { getRulesForPath } from '../../rules/rule-set';
import { resolveExistingPart } from './checked-files';
import type { FileGitState } from './file-git-state';
import type { ProjectRules } from './load-rules';
import { findRuleMistake, forbidsEdits } from './rule-mistakes';

export interface FixProject {
  /** The project's real path. */
  readonly root: string;
  readonly rules: ProjectRules;
}

export interface FixRequest<Violation> {
  /** The file's real path. */
  readonly file: string;
  /** The file's bytes, or its text in an editor, which encodes the result itself. */
  readonly content: Buffer | string;
  /** The violations to fix. */
  readonly violations: readonly Violation[];
  /** Whether asking again would apply a rule's fix. */
  readonly isSelected: (rule: Rule) => boolean;
  /** Every project that contains the file. */
  readonly projects: readonly FixProject[];
  readonly git: FileGitState;
}

export interface FixPlan<Violation> extends TextFix<Violation> {
  /** The fixed content. An editor's text is given as UTF-8. */
  readonly bytes: Buffer;
}

type Request = FixRequest<RuleViolation>;

const isAscii = (text: string): boolean => !/[^\0-\x7F]/.test(text);

const exampleResults = new WeakMap<Rule, boolean>();

function passesExamples(rule: Rule): boolean {
  const isPassing = exampleResults.get(rule) ?? findWrongExamples(rule).length === 0;
  exampleResults.set(rule, isPassing);
  return isPassing;
}

const listRules = ({ root, rules }: FixProject, file: string): Rule[] =>
  getRulesForPath(rules.set, toRelativePath(root, file));

/** Returns why the rules forbid the fix: one has a mistake, fails its own examples, or protects the file. */
async function findRuleObstacle(request: Request): Promise<string | undefined> {
  const { file, violations, projects, git } = request;
  const fixingRules = [...new Set(violations.map(({ rule }) => rule))];
  const mistake = projects
    .map(({ root, rules }) => findRuleMistake(root, rules, toRelativePath(root, file).normalize('NFC'), fixingRules))
    .find((found) => found !== undefined);
  if (mistake !== undefined) return mistake;

  const failingRule = fixingRules.find((rule) => !passesExamples(rule));
  if (failingRule !== undefined) return `The rule ${failingRule.id} fails its own examples.`;

  const protectingRule = projects.flatMap((project) => listRules(project, file)).find(forbidsEdits);
  if (protectingRule === undefined || (await git.isAddedByBranch())) return undefined;
  return `The rule ${protectingRule.id} forbids editing it.`;
}

/** Returns why the file isn't safe to edit, such as a merge conflict or binary content. */
function findFileObstacle(
  { file, content, git: { attributes, isUnmerged } }: Request,
  text: string,
): string | undefined {
  if (isUnmerged) return 'It has a merge conflict. Resolve and stage it first.';
  const markerLine = findConflictMarkerLine(text);
  if (markerLine !== undefined) return `Line ${markerLine} looks like a merge conflict marker.`;
  // Alone, `-text` only keeps Git from converting line endings, and `-diff` only hides a file's diffs.
  if (attributes.text === false && attributes.diff === false) return 'Its Git attributes mark it as binary.';
  if (attributes.filter !== undefined)
    return `Git stores it through the "${toSingleLine(attributes.filter, 40)}" filter.`;
  if (isLfsPointer(text)) return 'It is a Git LFS pointer.';
  if (hasBinaryExtension(path.basename(file)) || mayBeBinary(text)) return 'It may be a binary file.';
  if (typeof content === 'string' && text.includes('\uFFFD')) return 'It seems to be open in the wrong encoding.';
  return undefined;
}

const MAX_HEADER_LENGTH = 2048;
/**
 * Matches the declaration of a non-Unicode encoding, such as `coding: latin-1` or `charset="windows-1252"`. It covers
 * XML, HTML, CSS, Python, Ruby, Vim, Emacs and SQL dumps.
 */
const LEGACY_DECLARATION =
  /(?:coding|charset|\bfenc|\bset names)[ \t:="']{1,9}((?:iso|latin|win|cp\d|(?:us-)?ascii|shift|sjis|euc|gb|big5|koi|mac|tis)[\w-]*)/i;

/**
 * Finds the `charset` that `.editorconfig` gives a file, searching upward from `folder` until one says `root = true`.
 */
function findEditorConfigCharset(file: string, folder: string): string | undefined {
  const configFile = path.join(folder, '.editorconfig');
  const config = fs.existsSync(configFile) ? readSmallFile(resolveExistingPart(configFile)) : '';
  let glob = '';
  let charset: string | undefined;
  let isRoot = false;
  for (const line of config.split('\n').map((text) => text.trim())) {
    glob = /^\[(.+)\]$/.exec(line)?.[1] ?? glob;
    isRoot ||= glob === '' && /^root\s*=\s*true$/i.test(line);
    const value = /^charset\s*=\s*([\w-]+)/i.exec(line)?.[1];
    if (value !== undefined && glob !== '' && compileGlobs([glob])(toRelativePath(folder, file))) charset = value;
  }
  if (charset !== undefined || isRoot || path.dirname(folder) === folder) return charset;
  return findEditorConfigCharset(file, path.dirname(folder));
}

/**
 * Finds the encoding that a file's own header or an `.editorconfig` file declares for it.
 * @param file an absolute path
 * @throws HubError if an `.editorconfig` file can't be read
 */
function findDeclaredEncoding(file: string, text: string): string | undefined {
  const encoding =
    LEGACY_DECLARATION.exec(text.slice(0, MAX_HEADER_LENGTH))?.[1] ?? findEditorConfigCharset(file, path.dirname(file));
  return encoding?.toLowerCase() === 'unset' ? undefined : encoding;
}

/**
 * Returns a reason not to fix the file if the fix adds the first non-ASCII text to a file that declares another
 * encoding. The result would be saved as UTF-8, whatever its readers expect.
 */
function findEncodingObstacle(
  { file, content, git }: Request,
  { originalText, fixedText }: TextFix,
): string | undefined {
  if (!isAscii(originalText) || isAscii(fixedText)) return undefined;
  const gitEncoding = git.attributes['working-tree-encoding'];
  if (gitEncoding !== undefined && typeof content !== 'string') return undefined;
  const encoding = gitEncoding ?? git.attributes.encoding ?? findDeclaredEncoding(file, originalText);
  if (encoding === undefined || isUnicodeEncoding(encoding)) return undefined;
  return `The fix isn't ASCII, and the file's declared encoding is ${toSingleLine(encoding, 40)}.`;
}

/**
 * Returns a reason not to fix the file if the fixed text has a fixable violation again, so that each run would change
 * the file.
 */
function findRepeatedFix({ file, projects, isSelected }: Request, fix: TextFix<RuleViolation>): string | undefined {
  const fixedLines = new Set(fix.fixedViolations.map(({ line }) => line));
  const repeatedViolation = projects
    .flatMap((project) => {
      const checkedText = {
        path: toRelativePath(project.root, file),
        text: fix.fixedText,
        previous: [fix.originalText],
      };
      return checkText(project.rules.set, checkedText, listRules(project, file).filter(isSelected)).violations;
    })
    .find((violation) => (violation.isNew || fixedLines.has(violation.line)) && isFixable(violation));
  return (
    repeatedViolation &&
    `After the fix, the rule ${repeatedViolation.rule.id} would change line ${repeatedViolation.line} again.`
  );
}

function rejectIf(obstacle: string | undefined): void {
  if (obstacle !== undefined) throw new HubError('bad_data', obstacle);
}

/**
 * Plans all of the requested fixes, or none. Writes nothing.
 * @throws HubError with the reason to leave the file as it is
 */
export async function planFixes<Violation extends RuleViolation>(
  request: FixRequest<Violation>,
): Promise<FixPlan<Violation>> {
  const { content, violations, git } = request;
  const encoding = git.attributes['working-tree-encoding'];
  const text = typeof content === 'string' ? content : decodeSourceText(content, encoding);
  rejectIf((await findRuleObstacle(request)) ?? findFileObstacle(request, text));
  const fix = applyFixes(text, violations);
  if (fix === undefined) throw new HubError('locked', 'It changed while ctx was checking it. Try again.');
  rejectIf(findEncodingObstacle(request, fix) ?? findRepeatedFix(request, fix));
  return {
    ...fix,
    bytes: typeof content === 'string' ? Buffer.from(fix.fixedText) : encodeFix(content, fix, encoding),
  };
}
