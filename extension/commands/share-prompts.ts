/** Asks for a new entry's title and reason, shares it, and leaves the user in their code. */

import * as vscode from 'vscode';
import type { ShareOutcome } from '../../core/client/operations/change';
import type { EntryType } from '../../core/entry/entry';
import { getTypeInfo } from '../../core/entry/entry-types';
import { toPlainTitle } from '../../core/entry/untrusted-text';
import { isPlaceholder } from '../../core/markdown/fields';
import { hasHeadingEntries } from '../../core/markdown/parse';
import type { TakeEarlyText } from '../common/early-text';
import { FIELD_STEPS, getQuestion } from '../common/field-prompts';
import { askText, canBindShiftEnter, type PromptAnswer } from '../common/text-prompt';
import { showSuccess } from '../common/vscode-helpers';
import type { HubService } from '../hub/hub-service';
import type { Project } from '../project/project';
import { describeNewAudience } from '../share/audience';
import { addCodeSelection, type CodeSelection, describeCodeSelection } from '../share/code-selection';
import { EarlyTyping } from '../share/early-typing';
import { addLocally, toNewEntry } from '../share/local-entry';
import { SavedEntry } from '../share/saved-entry';
import { type App, ensureContextFolder } from './app';
import { shareWrittenEntry } from './share-written';
import { type FieldValues, placeDecision, startDocument } from './start-entry';

interface PromptOptions {
  /** The fields that a keybinding has given. */
  readonly values?: FieldValues;
  readonly code?: CodeSelection | undefined;
  /** Work on the project that runs while the user enters the title. The entry is written even if it fails. */
  readonly setup?: Promise<unknown>;
  /** Set if the list of types is still open. */
  readonly takeEarlyText?: TakeEarlyText | undefined;
}

interface TypedEntry {
  readonly values: FieldValues;
  readonly code: CodeSelection | undefined;
  /** Whether the user wants to write more before sharing it. */
  readonly continuesInEditor: boolean;
}

const EDITOR_BUTTON = { iconPath: new vscode.ThemeIcon('go-to-file'), tooltip: 'Continue in the Editor' };
const OMIT_CODE_BUTTON = { iconPath: new vscode.ThemeIcon('code'), tooltip: 'Leave Out the Selected Code' };

/** The prompts for one entry. A convention or a task is only a title, so it has one. */
class EntryPrompts {
  private code: CodeSelection | undefined;

  constructor(
    private readonly hub: HubService,
    private readonly project: Project,
    private readonly type: EntryType,
    private readonly options: PromptOptions,
    private readonly saved: SavedEntry,
  ) {
    this.code = options.code;
  }

  /** @returns `record` if an ADR was opened instead, or undefined if the user canceled */
  ask(): Promise<TypedEntry | 'record' | undefined> {
    return hasHeadingEntries(this.type) ? this.askTitleAndReason(this.options.takeEarlyText) : this.askOneLine();
  }

  private get heading(): string {
    return `Share a ${getTypeInfo(this.type).name}`;
  }

  private async askOneLine(): Promise<TypedEntry | undefined> {
    const question = getQuestion(this.type, 'title');
    // Finding out who gets the entry takes a moment.
    const typing = new EarlyTyping(question, undefined, this.options.takeEarlyText);
    const answer = await this.askLast(typing, {
      title: `${this.heading}: ${question}`,
      placeholder: FIELD_STEPS[this.type][0]?.[2],
      saved: this.saved.title,
      validate: (text) => (isPlaceholder(text) ? 'Enter a descriptive title.' : undefined),
    }).finally(typing.stop);
    return answer && this.toTypedEntry({ title: answer.text }, answer);
  }

  private async askTitleAndReason(takeEarlyText?: TakeEarlyText): Promise<TypedEntry | 'record' | undefined> {
    const { project, type, saved, options } = this;
    const earlierTitle = saved.title.value;
    const earlierReason = saved.reason.value;
    const typing = new EarlyTyping(getQuestion(type, 'title'), saved, takeEarlyText);
    try {
      const title = await typing.askTitle(this.heading, type !== 'decision' || project.records.all.length === 0);
      if (title === undefined) return undefined;
      await options.setup?.catch(() => undefined);
      const restored = title === earlierTitle.trim() ? { context: earlierReason } : {};
      const record = { values: { ...restored, ...options.values, title }, code: this.code };
      const place = type === 'decision' ? await placeDecision(project, record, typing) : 'context';
      if (place !== 'context') return place;
      if (saved.reason.value === '') saved.reason.value = options.values?.['context'] ?? '';
      const answer = await this.askLast(typing, {
        title: `${this.heading}: ${toPlainTitle(title, 60)}`,
        step: 2,
        placeholder: getQuestion(type, 'context'),
        saved: saved.reason,
        buttons: [vscode.QuickInputButtons.Back],
        validate: (text) => (isPlaceholder(text) ? 'Add one sentence that explains it.' : undefined),
      });
      if (answer?.button === vscode.QuickInputButtons.Back) return await this.askTitleAndReason();
      return answer && this.toTypedEntry({ title, context: answer.text }, answer);
    } finally {
      await typing.stop();
    }
  }

  /** Shows the prompt in which Enter shares the entry, and which therefore says who gets what. */
  private async askLast(
    typing: EarlyTyping,
    options: Omit<Parameters<typeof askText>[0], 'prompt'>,
  ): Promise<PromptAnswer | undefined> {
    const audience = await describeNewAudience(this.hub, this.project, this.type);
    const moreNote = (await canBindShiftEnter()) ? ' To write more, press Shift+Enter.' : '';
    if (typing.isCanceled) {
      options.saved.value = (await typing.stop()) || options.saved.value;
      return undefined;
    }
    const ask = (takeEarlyText?: TakeEarlyText): Promise<PromptAnswer | undefined> => {
      const codeButtons = this.code === undefined ? [] : [OMIT_CODE_BUTTON];
      const buttons = [...(options.buttons ?? []), ...codeButtons, EDITOR_BUTTON];
      const prompt = `${audience}${this.describeCode()}${moreNote}`;
      return askText({ ...options, prompt, buttons, shiftEnterButton: EDITOR_BUTTON, takeEarlyText });
    };
    const answer = await ask(typing.stop);
    if (answer?.button !== OMIT_CODE_BUTTON) return answer;
    this.code = undefined;
    return ask();
  }

  private describeCode(): string {
    if (this.code !== undefined) return ` The selected code goes with it: ${describeCodeSelection(this.code)}.`;
    return this.options.code === undefined ? '' : ' No code goes with it.';
  }

  private toTypedEntry(typed: FieldValues, { button }: PromptAnswer): TypedEntry {
    const values = Object.entries({ ...this.options.values, ...typed }).filter(([, value]) => value !== '');
    return { values: Object.fromEntries(values), code: this.code, continuesInEditor: button === EDITOR_BUTTON };
  }
}

function addCode(type: EntryType, { values, code }: TypedEntry): FieldValues {
  if (code === undefined) return values;
  const { fields, body } = addCodeSelection({ type, id: '', date: '', title: '', fields: {} }, code);
  return { ...values, ...fields, ...(body !== undefined && { body }) };
}

/** @returns the outcome, or undefined if nothing was shared or queued */
export async function shareFromPrompts(
  app: App,
  project: Project,
  type: EntryType,
  options: PromptOptions,
): Promise<ShareOutcome | undefined> {
  const saved = new SavedEntry(app.context.workspaceState, type);
  const typed = await new EntryPrompts(app.hub, project, type, options, saved).ask();
  if (typed === undefined) {
    if (saved.title.value !== '') showSuccess('Not shared. Your text is kept for next time');
    return undefined;
  }
  if (typed === 'record' || typed.continuesInEditor) {
    if (typed !== 'record') await startDocument(app, project, type, typed);
    saved.clear();
    return undefined;
  }
  const { connection } = project;
  await ensureContextFolder(project);
  const id = await addLocally(project, toNewEntry(type, addCode(type, typed)));
  saved.clear();
  // The prompt has said who is on this hub, so that needs no confirmation.
  if (connection !== undefined) await app.sharing.trustHub(project, connection);
  return shareWrittenEntry(app, project, { id, type, title: typed.values['title'] ?? '' });
}
