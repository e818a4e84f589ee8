/** Turns the findings in an open file into diagnostics. */

import { type Diagnostic, DiagnosticSeverity, DiagnosticTag } from 'vscode-languageserver';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { getTextBeforeFence } from '../../../core/base/code-fence';
import { pluralize } from '../../../core/base/units';
import { toPlainTitle, toSingleLine } from '../../../core/model/entry/untrusted-text';
import { toVisibleText } from '../../../core/model/fields/plain';
import { describeIgnoreProblem, type RuleIgnore, type RuleViolation } from '../../../core/rules/check';
import type { Rule, RuleSeverity } from '../../../core/rules/formats/model';
import { DIAGNOSTIC_SOURCE } from './editor-protocol';
import type { ProjectFindings } from './open-file';
import { createFindingLocator, getLineRange, toFileLocation } from './positions';

/**
 * The most violations shown in one file, with new ones first. VS Code underlines no more than 500 problems in a file,
 * and the extension host converts every diagnostic after each edit.
 */
const MAX_SHOWN_VIOLATIONS = 400;
const MAX_SHOWN_IGNORES = 50;
const MAX_REASON_LENGTH = 300;
const MAX_TITLE_LENGTH = 200;

export const DIAGNOSTIC_SEVERITIES: Readonly<Record<RuleSeverity, DiagnosticSeverity>> = {
  error: DiagnosticSeverity.Error,
  warning: DiagnosticSeverity.Warning,
};

export interface ProjectViolation {
  readonly violation: RuleViolation;
  readonly findings: ProjectFindings;
}

/** Lists the violations from all projects. If nested projects have the same rule, the nearest project reports it. */
export function mergeViolations(results: readonly ProjectFindings[]): ProjectViolation[] {
  const projectViolations = results.flatMap((findings) =>
    findings.violations.map((violation) => ({ violation, findings })),
  );
  const groups = Map.groupBy(projectViolations, ({ violation: { rule, line, pattern } }) =>
    [rule.id, rule.severity, line, pattern].join(),
  );
  return [...groups.values()].flatMap((group) => group.slice(0, 1));
}

/** Lists the ignore comments that have no effect. With nested projects, a comment is fine if any of them uses it. */
function listIgnoreProblems(results: readonly ProjectFindings[]): RuleIgnore[] {
  const ignores = results.flatMap((findings) => findings.ignores);
  const groups = Map.groupBy(ignores, ({ line, reference }) => `${line} ${reference}`);
  return [...groups.values()]
    .filter((group) => !group.some(({ state }) => state === 'used'))
    .flatMap((group) => group.slice(0, 1));
}

/** Removes emphasis, but keeps the backticks, which are the only way to mark code in a diagnostic. */
const toDiagnosticText = (markdown: string, maxLength: number): string =>
  toSingleLine(
    markdown
      .split(/(`[^`\n]+`)/)
      .map((part, index) => (index % 2 === 0 ? toVisibleText(part) : part))
      .join(''),
    maxLength,
  );

/** Returns the first paragraph of prose. Diagnostics are plain text, so the link leads to the rest. */
function summarizeReason({ body, title }: Rule): string {
  const prose = getTextBeforeFence(body);
  // Skip headings, HTML and tables.
  const paragraph = prose.split(/\n[ \t]*\n/).find((text) => /^[^#<|]/.test(text.trim()));
  const reason = toDiagnosticText((paragraph ?? '').slice(0, 4 * MAX_REASON_LENGTH), MAX_REASON_LENGTH);
  return reason === toDiagnosticText(title, MAX_REASON_LENGTH) ? '' : reason;
}

function describeRule(rule: Rule, root: string) {
  const { uri } = toFileLocation(root, rule.file);
  return {
    reason: summarizeReason(rule),
    origin: rule.source === undefined ? 'Project rule.' : `Rule from ${rule.source}.`,
    href: `${uri}#L${rule.line}`,
  };
}

function selectNewFirst<T>(items: readonly T[], isNew: (item: T) => boolean, limit: number): T[] {
  return [...items.filter(isNew), ...items.filter((item) => !isNew(item))].slice(0, limit);
}

/** @param showsReason false if the editor adds the rule's reason and origin to the hover, as formatted text */
export function getViolationDiagnostics(
  document: TextDocument,
  results: readonly ProjectFindings[],
  showsReason: boolean,
): Diagnostic[] {
  const locate = createFindingLocator(document);
  const descriptions = new Map<Rule, ReturnType<typeof describeRule>>();
  const toDiagnostic = ({ violation, findings }: ProjectViolation): Diagnostic => {
    const { rule, message, detail = '', isNew } = violation;
    const description = descriptions.get(rule) ?? describeRule(rule, findings.project.root);
    descriptions.set(rule, description);
    const { reason, origin, href } = description;

    const title = showsReason ? toDiagnosticText(message, MAX_TITLE_LENGTH) : toPlainTitle(message, MAX_TITLE_LENGTH);
    const lines = [title, toSingleLine(detail)];
    if (showsReason) lines.push(reason, isNew ? origin : `${origin} This violation isn't new.`);
    return {
      range: locate(violation),
      severity: isNew ? DIAGNOSTIC_SEVERITIES[rule.severity] : DiagnosticSeverity.Hint,
      code: rule.id,
      codeDescription: { href },
      source: DIAGNOSTIC_SOURCE,
      message: lines.filter((line) => line !== '').join('\n'),
    };
  };
  const toIgnoreDiagnostic = (ignore: RuleIgnore): Diagnostic => ({
    range: locate(ignore),
    severity: ignore.isNew ? DiagnosticSeverity.Warning : DiagnosticSeverity.Hint,
    code: 'ctx-ignore',
    source: DIAGNOSTIC_SOURCE,
    message: describeIgnoreProblem(ignore),
    ...(ignore.state === 'unused' && { tags: [DiagnosticTag.Unnecessary] }),
  });

  const violations = mergeViolations(results);
  const isNew = ({ violation }: ProjectViolation): boolean => violation.isNew;
  const hiddenCount = violations.filter(isNew).length - MAX_SHOWN_VIOLATIONS;
  const notices = new Set<string>();
  for (const { failure } of results) {
    if (failure !== undefined) notices.add(`Not checked. ${failure}`);
  }
  if (hiddenCount > 0)
    notices.add(`${pluralize(hiddenCount, 'more violation')} not shown. Run "ctx check" to list all.`);

  return [
    ...[...notices].map((message) => ({
      range: getLineRange(document, 0),
      severity: DiagnosticSeverity.Warning,
      source: DIAGNOSTIC_SOURCE,
      message,
    })),
    ...selectNewFirst(violations, isNew, MAX_SHOWN_VIOLATIONS).map(toDiagnostic),
    ...selectNewFirst(listIgnoreProblems(results), (ignore) => ignore.isNew, MAX_SHOWN_IGNORES).map(toIgnoreDiagnostic),
  ];
}
