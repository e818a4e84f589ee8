/** Language features for `.context` files: symbols, folding, diagnostics, quick fixes, completion and CodeLens. */

import {
  CodeActionKind,
  CompletionItemKind,
  DiagnosticSeverity,
  FoldingRangeKind,
  InsertTextFormat,
  SymbolKind,
  TextDocumentEdit,
  type CodeAction,
  type CodeLens,
  type CompletionItem,
  type Diagnostic,
  type DocumentSymbol,
  type FoldingRange,
  type Position,
  type Range,
} from 'vscode-languageserver';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { getLocalId } from '../../core/client/project/local-entries';
import { findPrivateFile } from '../../core/documents/records/private-files';
import { sha256Hex } from '../../core/machine/files/sha256';
import { FOOTER_NOTICE } from '../../core/model/context-files/entry-bounds';
import { joinSections } from '../../core/model/context-files/join-sections';
import { type EntryTail, findEntryTails, type LooseSection } from '../../core/model/context-files/loose-sections';
import { type MetadataFields, setMetadataFields } from '../../core/model/context-files/metadata-fields';
import type { ContextDocument, ContextEntry, Problem, ProblemCode } from '../../core/model/context-files/model';
import { buildOutline } from '../../core/model/context-files/outline';
import { getSharedContent } from '../../core/model/context-files/parse';
import { renderInput } from '../../core/model/context-files/render';
import type { EntryType } from '../../core/model/entry/entry';
import { getTypeInfo } from '../../core/model/entry/entry-types';
import { getDeclaredStage } from '../../core/model/entry/status';
import type { Span } from '../../core/model/fields/fields';
import { capitalize } from '../../core/model/fields/labels';
import { getField } from '../../core/model/fields/parse';
import { buildConfirmedFields, buildRetiredFields } from '../../core/model/lifecycle/verdicts';
import { findSecrets } from '../../core/model/protocol/secret-scanner';
import { QUESTIONS_PROMPT } from '../common/field-prompts';
import { DIAGNOSTIC_SOURCE } from './rules/editor-protocol';
import { buildLensCommands, getCurrentState, type ProjectShares } from './share-states';
import {
  createEmptyInput,
  renderEmptyField,
  findMissingFields,
  findIncompleteFields,
  toPlainTemplate,
  toSnippet,
} from './snippets';

const SYMBOL_KINDS: Readonly<Record<EntryType, SymbolKind>> = {
  decision: SymbolKind.Event,
  learning: SymbolKind.Key,
  convention: SymbolKind.Constant,
  task: SymbolKind.Boolean,
};

const SHARE_COMMAND = 'ctxHub.shareEntry';

/** The problems that are reported as errors. All other problems are warnings. */
const ERROR_CODES: readonly ProblemCode[] = ['duplicate-id', 'conflict'];

function toRange(textDocument: TextDocument, span: Span): Range {
  return { start: textDocument.positionAt(span.start), end: textDocument.positionAt(span.end) };
}

/** Builds the outline, nesting each entry under its innermost section. */
export function getDocumentSymbols(
  textDocument: TextDocument,
  { sections, entries }: ContextDocument,
): DocumentSymbol[] {
  const rootSymbols: DocumentSymbol[] = [];
  const openSections = [{ end: Infinity, children: rootSymbols }];
  for (const part of [...sections, ...entries].sort((a, b) => a.span.start - b.span.start)) {
    while ((openSections.at(-1)?.end ?? Infinity) < part.span.end) openSections.pop();
    const isEntry = 'content' in part;
    const children: DocumentSymbol[] = [];
    openSections.at(-1)?.children.push({
      name: part.title === '' ? '(no title)' : part.title,
      detail: isEntry ? (part.date ?? '') : '',
      kind: isEntry ? SYMBOL_KINDS[part.type] : SymbolKind.Namespace,
      range: toRange(textDocument, part.span),
      selectionRange: toRange(textDocument, part.titleSpan),
      children,
    });
    if (!isEntry) openSections.push({ end: part.span.end, children });
  }
  return rootSymbols;
}

export function getFoldingRanges(textDocument: TextDocument, document: ContextDocument): FoldingRange[] {
  return [...document.sections, ...document.entries]
    .map(({ span }) => toRange(textDocument, span))
    .filter(({ start, end }) => end.line > start.line)
    .map(({ start, end }) => ({ startLine: start.line, endLine: end.line, kind: FoldingRangeKind.Region }));
}

export function getDiagnostics(textDocument: TextDocument, problems: readonly Problem[]): Diagnostic[] {
  return problems.map(({ span, code, message }) => ({
    range: toRange(textDocument, span),
    severity: ERROR_CODES.includes(code) ? DiagnosticSeverity.Error : DiagnosticSeverity.Warning,
    code,
    source: DIAGNOSTIC_SOURCE,
    // Diagnostics are plain text.
    message: message.replaceAll('**', ''),
  }));
}

/** Marks the footer, which the author may have meant as part of the last entry. */
export function getFooterDiagnostics(textDocument: TextDocument, { entries }: ContextDocument): Diagnostic[] {
  const { footer } = entries.at(-1) ?? {};
  if (footer === undefined) return [];
  const range = toRange(textDocument, footer);
  return [
    {
      range,
      severity: DiagnosticSeverity.Information,
      code: 'footer',
      source: DIAGNOSTIC_SOURCE,
      message: FOOTER_NOTICE,
    },
  ];
}

/**
 * Returns a warning for each line of an entry that appears to contain a secret.
 */
export function getSecretDiagnostics(textDocument: TextDocument, { entries }: ContextDocument): Diagnostic[] {
  return entries.flatMap(({ span }) => {
    const range = toRange(textDocument, span);
    return findSecrets(textDocument.getText(range)).map((secret) => {
      const start = { line: range.start.line + secret.line - 1, character: 0 };
      const message = secret.isCtxToken
        ? 'This is a ctx token. Hubs reject entries that contain one.'
        : `This looks like ${secret.kind}. If you share this entry, everyone on the hub can see it.`;
      return {
        range: { start, end: { line: start.line + 1, character: 0 } },
        severity: DiagnosticSeverity.Warning,
        code: 'secret',
        source: DIAGNOSTIC_SOURCE,
        message,
      };
    });
  });
}

const createQuickFix = (
  { uri, version }: TextDocument,
  title: string,
  edits: Parameters<typeof TextDocumentEdit.create>[1],
): CodeAction => ({
  title,
  kind: CodeActionKind.QuickFix,
  edit: { documentChanges: [TextDocumentEdit.create({ uri, version }, edits)] },
});

/** Returns the "Add Missing Fields" quick fix for entries in the given range. */
export function getQuickFixes(
  textDocument: TextDocument,
  { entries, type }: ContextDocument,
  range: Range,
  hasSnippets: boolean,
): CodeAction[] {
  const startOffset = textDocument.offsetAt(range.start);
  const endOffset = textDocument.offsetAt(range.end);
  const splicesByEntry = entries
    .filter(({ span }) => span.start <= endOffset && startOffset <= span.end)
    .map(findMissingFields)
    .filter((splices) => splices.length > 0);

  return splicesByEntry.map((splices) => {
    const edits = splices.map(({ span, text }) =>
      hasSnippets
        ? { range: toRange(textDocument, span), snippet: { kind: 'snippet' as const, value: toSnippet(type, text) } }
        : { range: toRange(textDocument, span), newText: toPlainTemplate(type, text) },
    );
    return createQuickFix(textDocument, 'Add Missing Fields', edits);
  });
}

function findTails(textDocument: TextDocument, document: ContextDocument): ReadonlyMap<ContextEntry, EntryTail> {
  const text = textDocument.getText();
  return findEntryTails(document, text, buildOutline(text));
}

/** Returns the quick fix for the heading of a section that follows an entry. It joins the adjacent sections too. */
export function getJoinActions(textDocument: TextDocument, document: ContextDocument, range: Range): CodeAction[] {
  const start = textDocument.offsetAt(range.start);
  const end = textDocument.offsetAt(range.end);
  const isSelected = ({ heading }: LooseSection): boolean => heading.start <= end && start <= heading.end;
  const tails = [...findTails(textDocument, document).values()].filter(({ sections }) => sections.some(isSelected));
  return tails.map((tail) => {
    const { span, text: newText } = joinSections(textDocument.getText(), tail);
    const subject = tail.sections.length === 1 ? 'Section' : `${tail.sections.length} Sections`;
    const title = `Join ${subject} to the ${getTypeInfo(document.type).name} Above`;
    return {
      ...createQuickFix(textDocument, title, [{ range: toRange(textDocument, span), newText }]),
      isPreferred: true,
    };
  });
}

const findEntryAt = ({ entries }: ContextDocument, offset: number): ContextEntry | undefined =>
  entries.find(({ span }) => span.start <= offset && offset <= span.end);

/** Puts Share in the lightbulb menu. Only the extension has this command. */
export function getShareActions(textDocument: TextDocument, document: ContextDocument, range: Range): CodeAction[] {
  if (findEntryAt(document, textDocument.offsetAt(range.start)) === undefined) return [];
  if (findPrivateFile({ file: textDocument.uri, text: textDocument.getText() }) !== undefined) return [];
  const title = 'Share This Entry';
  const location = { uri: textDocument.uri, offset: textDocument.offsetAt(range.start) };
  return [{ title, kind: CodeActionKind.QuickFix, command: { title, command: SHARE_COMMAND, arguments: [location] } }];
}

/** Review actions for the entry under the cursor: add search questions, confirm or retire. */
export function getReviewActions(
  textDocument: TextDocument,
  document: ContextDocument,
  range: Range,
  today: string,
): CodeAction[] {
  const entry = findEntryAt(document, textDocument.offsetAt(range.start));
  if (entry === undefined || getDeclaredStage(entry) === 'obsolete') return [];

  const createAction = (title: string, fields: MetadataFields): CodeAction => {
    const splices = setMetadataFields(textDocument.getText(), entry, fields);
    return createQuickFix(
      textDocument,
      title,
      splices.map(({ span, text: newText }) => ({ range: toRange(textDocument, span), newText })),
    );
  };

  const actions: CodeAction[] = [];
  if (getField(entry.content, 'questions') === undefined)
    actions.push(createAction('Add Search Questions', { questions: `[${QUESTIONS_PROMPT}]` }));
  actions.push(createAction('Confirm Still Valid', buildConfirmedFields(today)));
  actions.push(createAction('Retire Entry', buildRetiredFields(entry.content, today)));
  return actions;
}

/** Matches the start of a line on which an entry or a field could begin, such as `## Ne`, `- ` or `**Con`. */
const ENTRY_OR_FIELD_START = /^(?:#{0,2}|[-*]{0,2})\s?\w*$/;

const PRIORITIES = ['high', 'medium', 'low'];

/** Suggests a new entry (at the start of a line), the current entry's missing fields, or a task priority. */
export function getCompletions(
  textDocument: TextDocument,
  { entries, type }: ContextDocument,
  position: Position,
  hasSnippets: boolean,
  newEntry: { readonly id: string; readonly date: string },
): CompletionItem[] {
  const start = { line: position.line, character: 0 };
  const line = textDocument.getText({ start, end: position });
  const createItem = (label: string, rendered: string, editStart: Position): CompletionItem => ({
    label,
    filterText: textDocument.getText({ start: editStart, end: position }) + label,
    kind: CompletionItemKind.Snippet,
    insertTextFormat: hasSnippets ? InsertTextFormat.Snippet : InsertTextFormat.PlainText,
    textEdit: {
      range: { start: editStart, end: position },
      newText: (hasSnippets ? toSnippet : toPlainTemplate)(type, rendered),
    },
  });

  const tag = /(?<=\s)#\w*$/.exec(line);
  if (tag !== null && type === 'task') {
    const tagStart = { line: position.line, character: tag.index };
    return PRIORITIES.map((priority) => createItem(`#priority:${priority}`, `#priority:${priority}`, tagStart));
  }

  if (!ENTRY_OR_FIELD_START.test(line)) return [];
  const offset = textDocument.offsetAt(position);
  const currentEntry = entries.find(({ span }) => span.start < offset && offset <= span.end + 2);
  const missingFields = currentEntry === undefined ? [] : findIncompleteFields(currentEntry);
  return [
    ...missingFields.map((name) => createItem(`**${capitalize(name)}**`, renderEmptyField(name), start)),
    createItem(
      `New ${getTypeInfo(type).name.toLowerCase()}`,
      renderInput(createEmptyInput({ type, ...newEntry }, {})),
      start,
    ),
  ];
}

/**
 * Builds a CodeLens for sharing each entry. Clicking a CodeLens passes the file and the entry's offset to the share
 * command.
 */
export function getCodeLenses(
  textDocument: TextDocument,
  document: ContextDocument,
  shares: ProjectShares,
): CodeLens[] {
  const tails = findTails(textDocument, document);
  return document.entries.flatMap((entry) => {
    const share = shares.states[getLocalId(entry, shares.project)];
    const shareCommand = { command: SHARE_COMMAND, arguments: [{ uri: textDocument.uri, offset: entry.span.start }] };
    const range = toRange(textDocument, { start: entry.span.start, end: entry.span.start });
    const sha256 = sha256Hex(getSharedContent(entry));
    const hasSections = (tails.get(entry)?.sections.length ?? 0) > 0;
    if (hasSections && share?.privacy === undefined && getCurrentState(share, sha256) === 'shared')
      return { range, command: { ...shareCommand, title: 'Share again · a section is left out' } };
    const commands = buildLensCommands(shares, share, sha256, shareCommand);
    return commands.map((command) => ({ range, command }));
  });
}
