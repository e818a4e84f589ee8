/** Asks for a new entry's title and reason, shares it, and leaves the user in their code. */

import * as vscode from 'vscode';
import type { ShareOutcome } from '../../../core/client/operations/change';
import { isPlaceholder } from '../../../core/model/context-files/fields';
import { hasHeadingEntries } from '../../../core/model/context-files/parse';
import type { EntryType } from '../../../core/model/entry/entry';
import { getTypeInfo } from '../../../core/model/entry/entry-types';
import { toPlainTitle } from '../../../core/model/entry/untrusted-text';
import type { TakeEarlyText } from '../../common/early-text';
import { FIELD_STEPS, getQuestion } from '../../common/field-prompts';
import { askText, type PromptAnswer } from '../../common/text-prompt';
import { showSuccess } from '../../common/vscode-helpers';
import type { Project } from '../../project/project';
import { describeNewAudience } from '../../share/audience';
import { addCodeSelection, type CodeSelection, describeCodeSelection } from '../../share/code-selection';
import { EarlyTyping } from '../../share/early-typing';
import { addLocally, toNewEntry } from '../../share/local-entry';
import { listUserNames } from '../../share/mentions';
import { SavedEntry } from '../../share/saved-entry';
import { type App, ensureContextFolder } from '../common/app';
import { shareWrittenEntry } from './share-written';
import { type FieldValues, placeDecision, startDocument } from './start-entry';

interface PromptOptions {
  /** The fields that a keybinding has given. */
  readonly values?: FieldValues;
  readonly code?: CodeSelection | undefined;
  /** Work on the project that runs while the user enters the title. The entry is written even if this work fails. */
  readonly setup?: Promise<unknown>;
  /** Closes the list of types. Set if that list is still open. */
  readonly takeEarlyText?: TakeEarlyText | undefined;
}

interface TypedEntry {
  readonly values: FieldValues;
  readonly code: CodeSelection | undefined;
  /** Whether the user wants to write more before sharing the entry. */
  readonly continuesInEditor: boolean;
}

const EDITOR_BUTTON = { iconPath: new vscode.ThemeIcon('go-to-file'), tooltip: 'Continue in the Editor' };
const OMIT_CODE_BUTTON = { iconPath: new vscode.ThemeIcon('code'), tooltip: 'Leave Out the Selected Code' };

/**
 * Asks for an entry, writes it to its file and shares it.
 * @returns the outcome, or undefined if nothing was shared or queued
 */
export async function shareFromPrompts(
  app: App,
  project: Project,
  type: EntryType,
  options: PromptOptions,
): Promise<ShareOutcome | undefined> {
  const saved = new SavedEntry(app.context.workspaceState, type);
  const prompts = new EntryPrompts(app, project, type, options, saved);
  const typed = await prompts.ask();
  if (typed === undefined) {
    if (saved.title.value !== '') showSuccess('Not shared. Your text is kept for next time');
    return undefined;
  }
  if (typed === 'record') {
    saved.clear();
    return undefined;
  }
  if (typed.continuesInEditor) {
    await startDocument(app, project, type, typed);
    saved.clear();
    return undefined;
  }

  const { connection } = project;
  await ensureContextFolder(project);
  const values = addCode(type, typed);
  const id = await addLocally(project, toNewEntry(type, values));
  saved.clear();

  // The prompt has said who is on this hub, so the hub needs no confirmation.
  if (connection !== undefined) await app.sharing.trustHub(project, connection);
  const title = typed.values['title'] ?? '';
  return shareWrittenEntry(app, project, { id, type, title, isAddition: true });
}

function addCode(type: EntryType, { values, code }: TypedEntry): FieldValues {
  if (code === undefined) return values;
  const emptyInput = { type, id: '', date: '', title: '', fields: {} };
  const { fields, body } = addCodeSelection(emptyInput, code);
  if (body === undefined) return { ...values, ...fields };
  return { ...values, ...fields, body };
}

/** The prompts for one entry. A convention or a task is only a title, so it has a single prompt. */
class EntryPrompts {
  /** The selected code, until the user leaves it out. */
  private code: CodeSelection | undefined;

  constructor(
    private readonly app: App,
    private readonly project: Project,
    private readonly type: EntryType,
    private readonly options: PromptOptions,
    private readonly saved: SavedEntry,
  ) {
    this.code = options.code;
  }

  /** @returns `record` if an ADR was opened instead, or undefined if the user canceled */
  ask(): Promise<TypedEntry | 'record' | undefined> {
    if (!hasHeadingEntries(this.type)) return this.askOneLine();
    return this.askTitleAndReason(this.options.takeEarlyText);
  }

  private get heading(): string {
    const heading = `Share a ${getTypeInfo(this.type).name}`;
    return this.app.projects.all.length > 1 ? `${heading} from ${this.project.name}` : heading;
  }

  private async askOneLine(): Promise<TypedEntry | undefined> {
    const question = getQuestion(this.type, 'title');
    // Finding out who gets the entry takes a moment, in which the user may already type.
    const typing = new EarlyTyping(question, undefined, this.options.takeEarlyText);
    const [, , example] = FIELD_STEPS[this.type][0] ?? [];
    const answer = await this.askLast(typing, {
      title: `${this.heading}: ${question}`,
      placeholder: example,
      saved: this.saved.title,
      validate: (text) => (isPlaceholder(text) ? 'Enter a descriptive title.' : undefined),
    }).finally(typing.stop);
    if (answer === undefined) return undefined;
    return this.toTypedEntry({ title: answer.text }, answer);
  }

  private async askTitleAndReason(takeEarlyText?: TakeEarlyText): Promise<TypedEntry | 'record' | undefined> {
    const { project, type, saved, options } = this;
    const earlierTitle = saved.title.value;
    const earlierReason = saved.reason.value;
    const typing = new EarlyTyping(getQuestion(type, 'title'), saved, takeEarlyText);

    try {
      // An ADR opens right after its title, without a second prompt.
      const expectsRecord = type === 'decision' && project.records.all.length > 0;
      const title = await typing.askTitle(this.heading, () => listUserNames(project), !expectsRecord);
      if (title === undefined) return undefined;
      await options.setup?.catch(() => undefined);

      if (type === 'decision') {
        // The reason from an earlier attempt belongs to that attempt's title.
        const restored = title === earlierTitle.trim() ? { context: earlierReason } : {};
        const values = { ...restored, ...options.values, title };
        const place = await placeDecision(project, { values, code: this.code }, typing);
        if (place !== 'context') return place;
      }

      const answer = await this.askReason(typing, title);
      if (answer === undefined) return undefined;
      if (answer.button === vscode.QuickInputButtons.Back) return await this.askTitleAndReason();
      return this.toTypedEntry({ title, context: answer.text }, answer);
    } finally {
      await typing.stop();
    }
  }

  private askReason(typing: EarlyTyping, title: string): Promise<PromptAnswer | undefined> {
    const { reason } = this.saved;
    if (reason.value === '') reason.value = this.options.values?.['context'] ?? '';
    return this.askLast(typing, {
      title: `${this.heading}: ${toPlainTitle(title, 60)}`,
      step: 2,
      placeholder: getQuestion(this.type, 'context'),
      saved: reason,
      buttons: [vscode.QuickInputButtons.Back],
      validate: (text) => (isPlaceholder(text) ? 'Add one sentence that explains it.' : undefined),
    });
  }

  /** Shows the prompt in which Enter shares the entry, and which therefore says who gets what. */
  private async askLast(
    typing: EarlyTyping,
    options: Omit<Parameters<typeof askText>[0], 'prompt'>,
  ): Promise<PromptAnswer | undefined> {
    const audience = await describeNewAudience(this.app.hub, this.project, this.type);
    if (typing.isCanceled) {
      const earlyText = await typing.stop();
      options.saved.value = earlyText === '' ? options.saved.value : earlyText;
      return undefined;
    }

    const ask = (takeEarlyText?: TakeEarlyText): Promise<PromptAnswer | undefined> => {
      const buttons = [...(options.buttons ?? [])];
      if (this.code !== undefined) buttons.push(OMIT_CODE_BUTTON);
      buttons.push(EDITOR_BUTTON);
      const prompt = `${audience}${this.describeCode()} To write more, press Shift+Enter.`;
      const listNames = (): Promise<readonly string[]> => listUserNames(this.project);
      return askText({ ...options, prompt, buttons, listNames, shiftEnterButton: EDITOR_BUTTON, takeEarlyText });
    };

    const answer = await ask(typing.stop);
    if (answer?.button !== OMIT_CODE_BUTTON) return answer;
    this.code = undefined;
    return ask();
  }

  private describeCode(): string {
    if (this.code !== undefined) return ` The selected code goes with it: ${describeCodeSelection(this.code)}.`;
    const wasLeftOut = this.options.code !== undefined;
    return wasLeftOut ? ' No code goes with it.' : '';
  }

  private toTypedEntry(typedValues: FieldValues, answer: PromptAnswer): TypedEntry {
    const allValues = { ...this.options.values, ...typedValues };
    const filledValues = Object.entries(allValues).filter(([, value]) => value !== '');
    const continuesInEditor = answer.button === EDITOR_BUTTON;
    return { values: Object.fromEntries(filledValues), code: this.code, continuesInEditor };
  }
}
