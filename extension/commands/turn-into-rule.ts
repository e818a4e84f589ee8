/** Turn into Rule, for a guideline in an instruction file, an entry at the cursor, or a row of the feed. */
import path from 'node:path';
import * as vscode from 'vscode';
import { loadLocalEntries } from '../../core/client/query/load-entries';
import { toSingleLine } from '../../core/entry/untrusted-text';
import { isGuidelineFile } from '../../core/import/source-locations';
import { toRelativePath } from '../../core/machine/files/relative-path';
import { getSharedContent } from '../../core/markdown/parse';
import { formatRuleFile } from '../../core/rules/format-rule';
import { RULES_DIR } from '../../core/rules/model';
import { toQuickPickText, withoutIcons } from '../common/safe-text';
import { createAction, showInfo, showSuccess, showWarning } from '../common/vscode-helpers';
import { findEntry } from '../feed/entry-document-provider';
import type { UnsharedRow } from '../feed/unshared-items';
import { classifyContextFile } from '../language/context-file';
import { revealExistingViolations } from '../language/rule-links';
import type { Project } from '../project/project';
import { confirmRule } from '../rules/confirm-rule-page';
import {
  countGuidelineMatches,
  describeGuidelines,
  type RankedGuideline,
  rankGuidelines,
} from '../rules/guideline-ranking';
import type { Guideline } from '../rules/rule-info';
import { formatMatchTotal } from '../rules/match-lists';
import { openRuleMatch, showRulePage } from '../rules/rule-pages';
import { draftRuleFromEntry, type RuleDraft } from '../rules/suggestions';
import { saveAndFindEntry } from '../share/local-entry';
import { type App, chooseTrustedProject, requireTrust } from './app';
import { askRuleName, chooseCheck, pickWhileCounting } from './choose-check';
import type { SelectedRow } from './feed-commands';
import { createRuleFile, refreshAgentIndex } from './rule-files';

/**
 * Asks for the check and the name, writes the rule, and shows its page next to its first violation.
 * @param origin the project that wrote the text, if it is another one. Agents treat rules as instructions, so the user reads that text first.
 */
async function createFromDraft(app: App, project: Project, draft: RuleDraft, origin?: string): Promise<void> {
  const root = project.id;
  const chosenCheck = await chooseCheck(app, root, draft);
  const name = chosenCheck && (await askRuleName(app, root, chosenCheck));
  if (chosenCheck === undefined || name === undefined) return;
  if (origin !== undefined) {
    const question = `This text comes from ${origin}. Make it a rule in ${project.name}? Your AI agents will follow it too.`;
    const rule = await app.rules.service.call('describeDraft', name, chosenCheck.definition, `An entry from ${origin}`);
    const text = formatRuleFile(chosenCheck.definition);
    if (!(await confirmRule(app.rules.promptPage, { kind: 'create', question, rule, text }))) return;
  }
  revealExistingViolations(path.join(root, RULES_DIR, `${name}.md`));
  await createRuleFile(app, project, chosenCheck.definition, name);
  const [firstMatch] = chosenCheck.trial?.matches.listed ?? [];
  if (firstMatch !== undefined) await openRuleMatch({ ...firstMatch, file: path.join(root, firstMatch.file) });
  const besideOptions = { viewColumn: vscode.ViewColumn.Beside, preserveFocus: true };
  await showRulePage({ root, id: name }, { preview: false, ...(firstMatch && besideOptions) });
  await refreshAgentIndex(app, project);
  showSuccess('Rule created');
}

async function pickGuideline(app: App): Promise<void> {
  const project = await chooseTrustedProject(app);
  if (project === undefined) return;
  const { service } = app.rules;
  const { guidelines, problems } = await service.call('listGuidelines', project.id);
  for (const problem of problems) void showWarning(problem);
  if (guidelines.length === 0) {
    const message = `Found no guidelines without a rule in ${project.name}'s AGENTS.md, CLAUDE.md or other instruction files.`;
    return void showInfo(message, createAction('New Rule…', 'ctxHub.newRule'));
  }
  const toItem = ({ guideline, matches }: RankedGuideline) => ({
    guideline,
    label: toQuickPickText(guideline.draft.title),
    description: matches ? formatMatchTotal(matches) : withoutIcons(toSingleLine(guideline.file)),
  });
  const options = {
    title: `${describeGuidelines(guidelines)} without a rule`,
    placeholder: 'Select a guideline to check your code against',
    items: rankGuidelines(guidelines).map(toItem),
  };
  const countedItems = countGuidelineMatches(service, project.id, guidelines).then((ranked) => ranked.map(toItem));
  const chosenItem = await pickWhileCounting(options, countedItems);
  if (chosenItem !== undefined) await createFromDraft(app, project, chosenItem.guideline.draft);
}

/** @returns undefined if the cursor is in neither an entry nor a guideline */
async function draftAtCursor(app: App, project: Project, editor: vscode.TextEditor): Promise<RuleDraft | undefined> {
  const { document, selection } = editor;
  const contextFile = classifyContextFile(document.uri.fsPath);
  if (contextFile?.role === 'own') {
    const entry = await saveAndFindEntry(contextFile.type, document.uri, document.offsetAt(selection.active));
    return entry && draftRuleFromEntry(getSharedContent(entry));
  }
  const file = toRelativePath(project.id, document.uri.fsPath);
  if (!isGuidelineFile(file)) return undefined;
  const guideline = await app.rules.service.call('findGuideline', file, document.getText(), selection.active.line + 1);
  return guideline?.draft;
}

/** Uses the Guidelines view's row, or else the text at the cursor, or else asks. The original text stays as it is. */
export async function turnIntoRule(app: App, argument: unknown): Promise<void> {
  // Read the editor first, because asking for trust opens another tab.
  const editor = vscode.window.activeTextEditor;
  const { root, guideline } = (argument ?? {}) as { readonly root?: string; readonly guideline?: Guideline };
  if (!(await requireTrust())) return;
  const project = root === undefined ? editor && app.projects.findByUri(editor.document.uri) : app.projects.byId(root);
  const draft = guideline?.draft ?? (project && editor && (await draftAtCursor(app, project, editor)));
  await (project === undefined || draft === undefined ? pickGuideline(app) : createFromDraft(app, project, draft));
}

/** Turns one of the project's own entries into a rule, whether or not it has been shared. */
export async function turnLocalRowIntoRule(
  app: App,
  { source, type, id }: Pick<UnsharedRow, 'source' | 'type' | 'id'>,
): Promise<void> {
  const project = app.projects.byId(source);
  const entries = project && (await loadLocalEntries(project.paths, type, project.origin, () => undefined));
  const localEntry = entries?.find((entry) => entry.id === id);
  if (project === undefined || localEntry === undefined) return void showInfo('This entry is no longer available.');
  if (await requireTrust()) await createFromDraft(app, project, draftRuleFromEntry(localEntry.content));
}

export async function turnRowIntoRule(app: App, { source, entry }: SelectedRow): Promise<void> {
  if (entry.own !== undefined) return turnLocalRowIntoRule(app, { ...entry, source });
  const storedEntry = await findEntry(app.projects, { ...entry, source });
  if (storedEntry === undefined) return void showInfo('This entry is no longer available.');
  const project = await chooseTrustedProject(app);
  // The entry's paths belong to the other project.
  const draft = { ...draftRuleFromEntry(storedEntry.content), globs: [] };
  if (project !== undefined) await createFromDraft(app, project, draft, entry.origin);
}
