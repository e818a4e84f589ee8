/**
 * Renders the cards of the What's New page, and runs their actions, which are those of their rows in the feed.
 *
 * - A "row" is an item in the feed's tree view. A "stub" identifies an entry whose text and row aren't loaded yet.
 * - A `source` identifies the workspace project through whose connection an entry was received.
 * - A "concern" is the reason why an entry is listed under "For you", such as a mention.
 * - "Steps" are the actions that a row shows as buttons. The first is the suggested next step.
 */

import * as vscode from 'vscode';
import { getErrorMessage } from '../../../core/base/errors';
import { describeFlagAnswer } from '../../../core/client/catalog/user-feed';
import { getKindInfo } from '../../../core/model/entry/entry-kind';
import { formatNoteText, type Note } from '../../../core/model/entry/notes';
import { toPlainTitle } from '../../../core/model/entry/untrusted-text';
import { escapeHtml } from '../../../core/reading/page/print-html';
import { pickStep } from '../../common/pick-step';
import { showInfo } from '../../common/vscode-helpers';
import type { WorkspaceProjects } from '../../project/projects';
import { MISSING_ENTRY_MESSAGE } from '../entries/entry-uri';
import type { FeedView, ForYouRow } from '../feed-view';
import type { Concern, EntryStub, EntryRow } from '../model/feed-rows';
import { CONVERSATION_COMMANDS, renderUnreadReplies } from '../pages/conversation-html';
import type { Highlighter } from '../pages/entry-page-html';
import { renderListedEntry } from '../pages/entry-renderer';
import { textToHtml } from '../pages/page-html';
import { buildActionHref } from '../pages/page-links';
import { formatDay } from '../pages/page-sections';
import { getEntryContextValue } from '../rows/entry-item';
import { describeUnshared } from '../rows/needs-you-items';
import type { RowAction, RowActions } from '../rows/row-actions';
import type { WhatsNewSource } from './whats-new-list';

export interface CardServices {
  readonly projects: WorkspaceProjects;
  readonly view: FeedView;
  readonly rowActions: RowActions;
}

/** A row for the user's own unfinished or unshared work, as opposed to an entry that was received from the hub. */
type LocalRow = Exclude<ForYouRow, EntryRow>;

const REPLY_COMMAND = CONVERSATION_COMMANDS.reply;
const DONE_COMMAND = 'ctxHub.feed.markDone';
const FLAG_COMMAND = 'ctxHub.feed.flag';
const ANSWER_COMMAND = 'ctxHub.feed.answer';
const PROMPT_COMMANDS = new Set([CONVERSATION_COMMANDS.erase, FLAG_COMMAND, ANSWER_COMMAND, 'ctxHub.feed.remove']);
const MARK_READ_COMMAND = 'ctxHub.feed.markRead';

/** The page's script presses a card's button when the user presses its key. */
const SHORTCUTS: Readonly<Record<string, string>> = {
  [REPLY_COMMAND]: 'r',
  [DONE_COMMAND]: 'd',
  [FLAG_COMMAND]: 'f',
  [ANSWER_COMMAND]: 'a',
};

const REASONS: Readonly<Record<Concern['kind'], string>> = {
  mention: 'Mentions you',
  reply: 'New reply',
  answer: 'Answer to your flag',
  flag: 'Flagged',
  proposal: 'Proposal',
};

/** The Mark as Read button. The page handles it instead of running the row's command, so that it can offer Undo. */
const MARK_READ_BUTTON =
  '<button type="button" class="quiet mark" data-action="markEntryRead" aria-keyshortcuts="m">Mark as Read</button>';
const MENU_BUTTON =
  '<button type="button" class="quiet" data-action="showMenu" aria-keyshortcuts="." aria-label="More Actions…" title="More Actions…">⋯</button>';

function renderButton({ command, title }: RowAction, className: string): string {
  const key = SHORTCUTS[command] === undefined ? '' : ` aria-keyshortcuts="${SHORTCUTS[command]}"`;
  return `<button type="button" class="${className}" data-action="run" data-command="${command}"${key}>${escapeHtml(title)}</button>`;
}

function renderSteps(steps: readonly RowAction[]): string {
  const buttons = steps.map((step, index) => renderButton(step, index === 0 ? 'primary' : 'secondary'));
  return buttons.length === 0 ? '' : `<div class="steps">${buttons.join('')}</div>`;
}

const renderReason = (kind: string, text: string): string => `<p class="reason ${kind}">${textToHtml(text)}</p>`;

function renderAnswer(concern: Concern | undefined): string | undefined {
  if (concern?.kind !== 'answer') return undefined;
  const { answer } = concern;
  const text = answer.note === '' ? '' : `<br>${escapeHtml(formatNoteText(answer.note))}`;
  const sentence = textToHtml(describeFlagAnswer(answer).replace(/\.$/, ''));
  return `<div class="note answer"><p><strong>${sentence}</strong> · ${formatDay(answer.at)}${text}</p></div>`;
}

/** Lists a card's unread replies and the notes that mention the user, oldest first. */
function listCardNotes({ replies = [], mentions = [] }: EntryRow): Note[] {
  const notes = [...replies, ...mentions.map(({ note }) => note).filter((note) => note !== undefined)];
  return [...new Map(notes.map((note) => [note.sequence, note])).values()].sort((a, b) => a.sequence - b.sequence);
}

/** Renders a card for an entry that couldn't be rendered, so that the other cards still appear. */
function renderFailure(row: EntryRow, error: unknown): string {
  const href = escapeHtml(buildActionHref('open', row));
  const message = `Couldn't show the entry. ${textToHtml(getErrorMessage(error))}`;
  return `<h3 class="title"><a class="open" href="${href}">${textToHtml(row.entry.title)}</a></h3><p class="muted">${message}</p>`;
}

function describeLocalRow(row: LocalRow): {
  readonly reason: string;
  readonly details: readonly (string | undefined)[];
} {
  switch (row.kind) {
    case 'document': {
      const details = [getKindInfo(row.type).name, row.project, 'This text is only in its document'];
      return { reason: row.isEdit ? 'Unfinished edit' : 'Unfinished', details };
    }
    case 'unshared': {
      const { label, explanation } = describeUnshared(row);
      return { reason: label, details: [getKindInfo(row.entry.kind).name, row.project, explanation] };
    }
    case 'summary':
      return { reason: 'Your entries', details: ["Other projects don't have these texts yet"] };
  }
}

const listSequences = (entries: readonly EntryStub[]): number[] => entries.map(({ entry }) => entry.sequence);

export class WhatsNewCards implements WhatsNewSource {
  constructor(
    private readonly services: CardServices,
    private readonly highlight: Highlighter,
  ) {}

  listUnread(): readonly EntryStub[] {
    return this.services.view.model.listOtherUnread();
  }

  async render(entries: readonly EntryStub[]): Promise<ReadonlyMap<string, string>> {
    const rows = await this.loadRows(entries);
    const cards = [...rows].map(async ([key, row]) => [key, await this.renderRow(row)] as const);
    return new Map(await Promise.all(cards));
  }

  /** Lists the entries to remove from the unread cards: those no longer stored, and those now under "For you". */
  async listRemoved(entries: readonly EntryStub[]): Promise<readonly EntryStub[]> {
    const isForYou = this.services.view.model.createForYouTest();
    const batches = [...Map.groupBy(entries, ({ source }) => source)].map(async ([source, batch]) => {
      const catalog = this.services.projects.byId(source)?.openCatalog();
      const stored = new Set(await catalog?.listStoredSequences(listSequences(batch)));
      return batch.filter((stub) => !stored.has(stub.entry.sequence) || isForYou(stub));
    });
    return (await Promise.all(batches)).flat();
  }

  /** @returns each entry's row by the entry's key, except for an entry that was removed or has a newer version */
  async loadRows(entries: readonly EntryStub[]): Promise<ReadonlyMap<string, EntryRow>> {
    const { projects, view } = this.services;
    const rows = new Map<string, EntryRow>();
    for (const [source, batch] of Map.groupBy(entries, (stub) => stub.source)) {
      const keys = new Map(batch.map(({ key, entry }) => [entry.sequence, key]));
      const views = await projects.byId(source)?.openCatalog().getShared(listSequences(batch));
      for (const entry of views ?? []) rows.set(keys.get(entry.sequence) ?? '', view.model.toEntryRow(source, entry));
    }
    return rows;
  }

  async renderRow(row: ForYouRow): Promise<string> {
    if (row.kind !== 'entry') return this.renderLocalRow(row);
    const { concern } = row;
    const text = await this.renderEntry(row).catch((error: unknown) => renderFailure(row, error));
    const menu = this.listMenu(row);
    const renderTool = (command: string): string => {
      const action = menu.find((offered) => offered.command === command);
      return action === undefined ? '' : renderButton(action, 'quiet');
    };
    const doneButton = row.mentions && renderButton({ command: DONE_COMMAND, title: 'Done' }, 'quiet');
    const buttons = [
      renderTool(REPLY_COMMAND),
      doneButton ?? '',
      MARK_READ_BUTTON,
      renderTool(FLAG_COMMAND),
      MENU_BUTTON,
    ];
    const tools = `<div class="tools">${buttons.join('')}</div>`;
    const isAccepted = row.entry.news?.isAcceptance === true && row.entry.stage === 'current';
    if (concern === undefined) return (isAccepted ? renderReason('accepted', 'Accepted') : '') + text + tools;

    const notes = listCardNotes(row);
    const replies = notes.length === 0 ? '' : renderUnreadReplies(notes);
    const hasSteps = concern.kind === 'flag' || concern.kind === 'proposal';
    const steps = hasSteps
      ? this.listSteps(row).filter(({ command }) => ![REPLY_COMMAND, DONE_COMMAND].includes(command))
      : [];
    return renderReason(concern.kind, REASONS[concern.kind]) + text + replies + renderSteps(steps) + tools;
  }

  /** Does what a click on the row does. */
  async open(row: ForYouRow): Promise<void> {
    const { command } = this.services.view.getTreeItem(row);
    const args: readonly unknown[] = command?.arguments ?? [];
    if (command !== undefined) await vscode.commands.executeCommand(command.command, ...args);
  }

  /** Runs only a command that the row has now, because the page may be out of date. */
  async run(row: ForYouRow | undefined, command: string | undefined): Promise<void> {
    const action =
      row && [...this.listSteps(row), ...this.listMenu(row)].find((offered) => offered.command === command);
    if (action === undefined) return void showInfo(MISSING_ENTRY_MESSAGE);
    await vscode.commands.executeCommand(action.command, row);
  }

  async showMenu(row: ForYouRow | undefined): Promise<void> {
    if (row === undefined) return void showInfo(MISSING_ENTRY_MESSAGE);
    const items = this.listMenu(row).map(({ command, title }) => ({
      label: title,
      command,
      opensPrompt: PROMPT_COMMANDS.has(command),
    }));
    const title = 'entry' in row ? toPlainTitle(row.entry.title, 60) : 'More Actions';
    const options = { title, placeholder: 'Select an action' };
    await pickStep(items, options, ({ command }) => vscode.commands.executeCommand(command, row));
  }

  private async renderEntry({ source, entry, concern, namesProject, mentions }: EntryRow): Promise<string> {
    const { projects, view } = this.services;
    const project = projects.byId(source);
    if (project === undefined) return '';
    const { mark: readMark } = view.model.getQuery(source);
    return renderListedEntry(project, entry, {
      highlight: this.highlight,
      // With the read mark, the card shows what has changed since the user read the entry. A flag or a reply is about
      // the whole text, and the last edit would only distract from it.
      mark: concern?.kind === 'flag' || concern?.kind === 'reply' ? undefined : readMark,
      omitsProject: concern === undefined && namesProject !== true,
      note: renderAnswer(concern),
      mentioned: mentions?.find(({ note }) => note === undefined),
    });
  }

  private renderLocalRow(row: LocalRow): string {
    const { reason, details } = describeLocalRow(row);
    const { label } = this.services.view.getTreeItem(row);
    const title = textToHtml(typeof label === 'string' ? label : '');
    const byline = textToHtml(details.filter((detail) => detail !== undefined).join(' · '));

    const steps = this.listSteps(row);
    const stepButtons =
      row.kind === 'document'
        ? '<div class="steps"><button type="button" class="primary" data-action="open">Continue Writing</button></div>'
        : renderSteps(steps);

    return [
      renderReason('own', reason),
      `<h3 class="title"><button type="button" class="open" data-action="open">${title}</button></h3>`,
      `<p class="byline muted">${byline}</p>`,
      stepButtons,
      row.kind === 'summary' ? '' : `<div class="tools">${MENU_BUTTON}</div>`,
    ].join('');
  }

  private getContextValue(row: ForYouRow): string {
    const { projects, view } = this.services;
    return row.kind === 'entry' ? getEntryContextValue(row, projects) : (view.getTreeItem(row).contextValue ?? '');
  }

  private listSteps(row: ForYouRow): RowAction[] {
    return this.services.rowActions.listButtons(this.getContextValue(row));
  }

  private listMenu(row: ForYouRow): RowAction[] {
    const actions = this.services.rowActions.listMenu(this.getContextValue(row));
    return actions.filter(({ command }) => command !== MARK_READ_COMMAND);
  }
}
