/**
 * Lays out the cards of the What's New page, and runs their actions, which are those of their rows in the feed.
 *
 * - A "row" is an item in the feed's tree view. A "stub" identifies an entry whose text and row aren't loaded yet.
 * - A `source` identifies the workspace project through whose connection an entry was received.
 * - A "concern" is the reason why an entry is listed under "For you", such as a mention.
 * - "Steps" are the actions that a row shows as buttons. The first is the suggested next step.
 */

import * as vscode from 'vscode';
import { getErrorMessage } from '../../../core/base/errors';
import { getKindInfo } from '../../../core/model/entry/entry-kind';
import { formatMentioned, type Note } from '../../../core/model/entry/notes';
import { getNewsLabel } from '../../../core/model/entry/stage-notes';
import { listTallyCounts } from '../../../core/model/entry/tally';
import { escapeLine, toPlainTitle } from '../../../core/model/entry/untrusted-text';
import { buildRemark } from '../../../core/reading/page/build-note';
import type { CardButton, CardData } from '../../../core/reading/page/page-data';
import { describeResult } from '../../../core/reading/view/answers';
import { pickStep } from '../../common/pick-step';
import { showInfo } from '../../common/vscode-helpers';
import type { WorkspaceProjects } from '../../project/projects';
import { MISSING_ENTRY_MESSAGE } from '../entries/entry-uri';
import type { FeedView, ForYouRow } from '../feed-view';
import type { Concern, EntryStub, EntryRow } from '../model/feed-rows';
import { layOutCard } from '../pages/entry-renderer';
import { buildActionHref } from '../pages/page-links';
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

const REPLY_COMMAND = 'ctxHub.feed.reply';
const DONE_COMMAND = 'ctxHub.feed.markDone';
const FLAG_COMMAND = 'ctxHub.feed.flag';
const ANSWER_COMMAND = 'ctxHub.feed.answer';
const PROMPT_COMMANDS = new Set(['ctxHub.feed.eraseNote', FLAG_COMMAND, ANSWER_COMMAND, 'ctxHub.feed.remove']);
const STANCE_COMMANDS = ['ctxHub.feed.agree', 'ctxHub.feed.object', 'ctxHub.feed.replyDone'];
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

function describeConcern(concern: Concern, { mentions = [] }: EntryRow): string {
  if (concern.kind === 'answer' && 'result' in concern.answer) return describeResult(concern.answer);
  const [mention] = mentions;
  const isForTeam = concern.kind === 'mention' && mention !== undefined && mentions.every(({ isTeam }) => isTeam);
  return isForTeam ? `Mentions ${formatMentioned(mention)}` : REASONS[concern.kind];
}

/** How many notes a card shows. Its page has the others. */
const MAX_CARD_NOTES = 5;

/** The page handles this instead of running the row's command, so that it can offer Undo. */
const MARK_READ_BUTTON = { title: 'Mark as Read', action: 'markEntryRead', shortcut: 'm', needsUnread: true };
const MENU_BUTTON = { title: '⋯', label: 'More Actions…', action: 'showMenu', shortcut: '.' };

const toButton = ({ command, title }: RowAction): CardButton => ({
  title,
  action: command,
  shortcut: SHORTCUTS[command],
});

/** Lists the notes that mention the user, the unread replies and an answer to their flag, oldest first. */
function listCardNotes({ replies = [], mentions = [], concern }: EntryRow): Note[] {
  const notes = [...replies, ...mentions.map(({ note }) => note).filter((note) => note !== undefined)];
  if (concern?.kind === 'answer' && 'flag' in concern.answer)
    notes.push({ ...concern.answer, kind: 'unflagged', text: concern.answer.note, isOpen: false });
  return [...new Map(notes.map((note) => [note.sequence, note])).values()].sort((a, b) => a.sequence - b.sequence);
}

/** A placeholder for an entry that couldn't be laid out, so that the other cards still appear. */
const describeFailure = (row: EntryRow, error: unknown): Omit<CardData, 'tools'> => ({
  href: buildActionHref('open', row),
  title: escapeLine(row.entry.title),
  facts: [escapeLine(`Couldn't show the entry. ${getErrorMessage(error)}`)],
  notices: [],
});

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
  constructor(private readonly services: CardServices) {}

  listUnread(): readonly EntryStub[] {
    return this.services.view.model.listOtherUnread();
  }

  async render(entries: readonly EntryStub[]): Promise<ReadonlyMap<string, CardData>> {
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

  async renderRow(row: ForYouRow): Promise<CardData> {
    if (row.kind !== 'entry') return this.layOutLocalRow(row);
    const { concern, entry } = row;
    const laidOut = await this.layOutEntry(row).catch((error: unknown) => describeFailure(row, error));
    const card = { ...laidOut, facts: [...laidOut.facts, ...listTallyCounts(entry.tally)] };
    const menu = this.listMenu(row);
    const findTool = (command: string): CardButton[] =>
      menu.filter((offered) => offered.command === command).map(toButton);
    const tools = findTool(REPLY_COMMAND);
    if (row.mentions !== undefined) tools.push(toButton({ command: DONE_COMMAND, title: 'Done' }));
    tools.push(MARK_READ_BUTTON, ...findTool(FLAG_COMMAND), MENU_BUTTON);

    const isAccepted = getNewsLabel(entry) === 'accepted';
    if (concern === undefined)
      return { ...card, tools, reason: isAccepted ? { kind: 'accepted', text: 'Accepted' } : undefined };

    const notes = listCardNotes(row);
    const needsOwner = concern.kind === 'flag' || concern.kind === 'proposal' || entry.done_by !== undefined;
    const isAsked = concern.kind === 'proposal' || row.mentions?.some(({ isTeam }) => isTeam !== true) === true;
    const stanceSteps = isAsked ? menu.filter(({ command }) => STANCE_COMMANDS.includes(command)) : [];
    const steps = [...stanceSteps, ...(needsOwner ? this.listSteps(row) : [])];
    return {
      ...card,
      reason: { kind: concern.kind, text: describeConcern(concern, row) },
      remarks: notes.slice(-MAX_CARD_NOTES).map((note) => buildRemark(note)),
      omittedRemarks: Math.max(0, notes.length - MAX_CARD_NOTES),
      steps: steps.filter(({ command }) => ![REPLY_COMMAND, DONE_COMMAND].includes(command)).map(toButton),
      tools,
    };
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

  private async layOutEntry({
    source,
    entry,
    concern,
    namesProject,
    mentions,
  }: EntryRow): Promise<Omit<CardData, 'tools'>> {
    const { projects, view } = this.services;
    const project = projects.byId(source);
    if (project === undefined) throw new Error('Its project has left this window.');
    return layOutCard(project, entry, {
      // With the read mark, the card shows what has changed since the user read the entry. A flag or a reply is about
      // the whole text, and the last edit would only distract from it.
      mark: concern?.kind === 'flag' || concern?.kind === 'reply' ? undefined : view.model.getQuery(source).mark,
      omitsProject: concern === undefined && namesProject !== true,
      mentioned: mentions?.find(({ note }) => note === undefined),
    });
  }

  private layOutLocalRow(row: LocalRow): CardData {
    const { reason, details } = describeLocalRow(row);
    const { label } = this.services.view.getTreeItem(row);
    return {
      reason: { kind: 'own', text: escapeLine(reason) },
      title: escapeLine(typeof label === 'string' ? label : ''),
      facts: details.filter((detail) => detail !== undefined).map(escapeLine),
      notices: [],
      steps:
        row.kind === 'document' ? [{ title: 'Continue Writing', action: 'open' }] : this.listSteps(row).map(toButton),
      tools: row.kind === 'summary' ? [] : [MENU_BUTTON],
    };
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
