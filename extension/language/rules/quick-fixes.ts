/**
 * Quick fixes for a violation: apply the rule's fix, open the rule, ignore it, or turn the rule off. In VS Code,
 * ignoring and turning off ask for a reason. In other editors, they leave the reason for the user to type.
 */

import { type CodeAction, CodeActionKind, type CodeActionParams, Command, TextEdit } from 'vscode-languageserver';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { onHubError } from '../../../core/base/errors';
import { toSingleLine } from '../../../core/model/entry/untrusted-text';
import { isFixable, type TextFix } from '../../../core/rules/apply-fixes';
import type { RuleViolation } from '../../../core/rules/check';
import { type Rule, RULES_CONFIG_FILE } from '../../../core/rules/formats/model';
import type { ConnectedEditor } from './editor';
import { OPEN_RULE_COMMAND, SHOW_MATCHES_COMMAND, TURN_OFF_COMMAND } from './editor-protocol';
import { createIgnoreEdit } from './ignore-edit';
import type { ProjectFindings } from './open-file';
import { createFindingLocator } from './positions';
import { prepareException, type ExceptionScope, toExactGlob } from './turn-off';
import { mergeViolations, type ProjectViolation } from './violation-diagnostics';

export const RULE_COMMANDS = {
  ignore: 'ctx.rules.ignore',
  turnOff: TURN_OFF_COMMAND,
  open: OPEN_RULE_COMMAND,
  showMatches: SHOW_MATCHES_COMMAND,
} as const;

export interface IgnoreArguments {
  readonly uri: string;
  readonly version: number;
  readonly root: string;
  readonly rule: Rule['id'];
  /** See {@link createIgnoreEdit}. */
  readonly line: number | undefined;
}

export interface TurnOffArguments extends ExceptionScope {
  readonly root: string;
}

export interface OpenArguments {
  readonly root: string;
  readonly file: string;
  readonly line: number;
}

export interface QuickFixContext {
  readonly document: TextDocument;
  readonly editor: ConnectedEditor;
  readonly findOpenConfig: (root: string) => TextDocument | undefined;
  /** @throws HubError if the fix isn't safe */
  readonly planFix: (violation: RuleViolation) => Promise<TextFix>;
}

type Fix = Pick<CodeAction, 'title' | 'edit' | 'command' | 'isPreferred' | 'disabled'>;

const createCommandFix = (
  title: string,
  command: string,
  args: IgnoreArguments | TurnOffArguments | OpenArguments,
): Required<Pick<Fix, 'title' | 'command'>> => ({ title, command: Command.create(title, command, args) });

const MAX_QUOTE_LENGTH = 60;

/**
 * Creates the quick fix that applies a rule's fix. Its title shows the new text, because a followed rule's fix comes
 * from another project.
 */
function toReplacementFix({ edits }: TextFix, rule: Rule, document: TextDocument): Fix {
  const textEdits = edits.map(({ start, end, text }) =>
    TextEdit.replace({ start: document.positionAt(start), end: document.positionAt(end) }, text),
  );
  const newText = edits[0]?.text ?? '';
  const action = newText === '' ? 'Remove the Match' : `Replace with "${toSingleLine(newText, MAX_QUOTE_LENGTH)}"`;
  return { title: `${action} (${rule.id})`, edit: { changes: { [document.uri]: textEdits } }, isPreferred: true };
}

async function createReplacementFix(
  violation: RuleViolation,
  { document, planFix }: QuickFixContext,
): Promise<Fix | undefined> {
  if (!isFixable(violation)) return undefined;
  return planFix(violation).then(
    // The user may have typed while Git was running.
    (fix) => (fix.originalText === document.getText() ? toReplacementFix(fix, violation.rule, document) : undefined),
    // Not every editor shows why an action is disabled, so the title says it too.
    onHubError(({ message: reason }) => ({ title: `Can't Fix ${violation.rule.id}: ${reason}`, disabled: { reason } })),
  );
}

function createIgnoreFix(
  { violation: { rule }, findings }: ProjectViolation,
  line: number | undefined,
  { document, editor }: QuickFixContext,
): Fix | undefined {
  const edit = createIgnoreEdit(document, rule, line, '');
  if (edit === undefined) return undefined;
  const { uri, version } = document;
  const title = `Ignore ${rule.id} ${line === undefined ? 'in This File' : 'on This Line'}`;
  if (!editor.isExtension) return { title, edit: { changes: { [uri]: [edit] } } };
  return createCommandFix(`${title}…`, RULE_COMMANDS.ignore, {
    uri,
    version,
    root: findings.project.root,
    rule: rule.id,
    line,
  });
}

function createTurnOffFix(
  { violation: { rule }, findings: { project } }: ProjectViolation,
  paths: readonly string[],
  { editor, findOpenConfig }: QuickFixContext,
): Fix | undefined {
  const { root } = project;
  if (!editor.trusts(root)) return undefined;
  const title = `Turn Off ${rule.id} for This ${paths.length === 0 ? 'Project' : 'File'}`;
  if (editor.isExtension) return createCommandFix(`${title}…`, RULE_COMMANDS.turnOff, { root, rule: rule.id, paths });
  const exception = prepareException(project, findOpenConfig(root), { rule: rule.id, paths });
  if (exception === undefined) return undefined;
  return {
    ...createCommandFix(title, RULE_COMMANDS.open, { root, file: RULES_CONFIG_FILE, line: exception.line }),
    edit: exception.edit,
  };
}

/** Offers fixes for the first violation of each rule that the editor reports in the requested range. */
export async function getViolationFixes(
  results: readonly ProjectFindings[],
  { range, context: { diagnostics } }: CodeActionParams,
  context: QuickFixContext,
): Promise<CodeAction[]> {
  const locate = createFindingLocator(context.document);
  const offeredRuleIds = new Set<string>();
  const actions = mergeViolations(results).map(async (projectViolation) => {
    const { violation, findings } = projectViolation;
    const { rule, detail } = violation;
    const { line } = locate(violation).start;
    if (line < range.start.line || line > range.end.line || offeredRuleIds.has(rule.id)) return [];
    const ruleDiagnostics = diagnostics.filter((item) => item.code === rule.id && item.range.start.line === line);
    if (ruleDiagnostics.length === 0) return [];
    offeredRuleIds.add(rule.id);

    const { root } = findings.project;
    const fixes = [
      await createReplacementFix(violation, context),
      // This comes before ignoring and turning off. The first fix is one keystroke away, so it must not be a way around
      // the rule.
      createCommandFix(`Open Rule ${rule.id}`, RULE_COMMANDS.open, { root, file: rule.file, line: rule.line }),
      createIgnoreFix(projectViolation, detail === undefined ? line : undefined, context) ??
        createTurnOffFix(projectViolation, [toExactGlob(findings.file)], context),
      createTurnOffFix(projectViolation, [], context),
    ];
    return fixes
      .filter((fix) => fix !== undefined)
      .map((fix) => ({ ...fix, kind: CodeActionKind.QuickFix, diagnostics: ruleDiagnostics }));
  });
  return (await Promise.all(actions)).flat();
}
