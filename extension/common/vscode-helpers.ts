/** Shared wrappers around the VS Code API: notifications, settings, context keys and commands. */

import { isDeepStrictEqual } from 'node:util';
import * as vscode from 'vscode';
import { HubError, getErrorMessage } from '../../core/base/errors';
import { toMessageText, withoutIcons } from './safe-text';

const MAX_MESSAGE_LENGTH = 500;

export interface MessageAction {
  readonly title: string;
  readonly run: () => unknown;
}

/** A notification button that runs one of the extension's commands. */
export const createAction = (title: string, command: `ctxHub.${string}`, ...args: unknown[]): MessageAction => ({
  title,
  run: () => vscode.commands.executeCommand(command, ...args),
});

/** VS Code cuts a notification off after one line unless it has a button. */
export const DISMISS_ACTION: MessageAction = { title: 'Dismiss', run: () => undefined };

type ShowMessage = (message: string, ...titles: string[]) => Thenable<string | undefined>;

/**
 * Shows a notification with links disabled. Resolves once the notification is dismissed or the chosen action has run.
 */
const createNotifier =
  (show: ShowMessage) =>
  async (message: string, ...actions: MessageAction[]): Promise<void> => {
    const chosenTitle = await show(toMessageText(message, MAX_MESSAGE_LENGTH), ...actions.map(({ title }) => title));
    await actions.find(({ title }) => title === chosenTitle)?.run();
  };
export const showInfo = createNotifier(vscode.window.showInformationMessage);
export const showWarning = createNotifier(vscode.window.showWarningMessage);
export const showError = createNotifier(vscode.window.showErrorMessage);

/** Reports success in the status bar for a few seconds. */
export function showSuccess(message: string): void {
  vscode.window.setStatusBarMessage(`$(check) ${withoutIcons(toMessageText(message))}`, 4_000);
}

/** Confirms a command that the user has just chosen, so Enter agrees. For any other question, see {@link confirmRisk}. */
export async function showConfirmation(message: string, detail: string, confirmLabel: string): Promise<boolean> {
  const options = { modal: true, detail: toMessageText(detail, MAX_MESSAGE_LENGTH) };
  return (await vscode.window.showWarningMessage(toMessageText(message), options, confirmLabel)) === confirmLabel;
}

/**
 * Asks a question that the user didn't expect. It may appear while they type, and Enter presses a dialog's first button,
 * so that button is the safe one.
 * @param detail a text, or several paragraphs
 * @returns whether the user chose `riskyLabel`
 */
export async function confirmRisk(
  message: string,
  detail: string | readonly string[],
  safeAction: MessageAction,
  riskyLabel: string,
): Promise<boolean> {
  const paragraphs = [detail].flat().map((paragraph) => toMessageText(paragraph, MAX_MESSAGE_LENGTH));
  const options = { modal: true, detail: paragraphs.join('\n\n') };
  const choice = await vscode.window.showWarningMessage(toMessageText(message), options, safeAction.title, riskyLabel);
  if (choice === safeAction.title) await safeAction.run();
  return choice === riskyLabel;
}

/** A button that only declines. */
export const createDeclineAction = (title: string): MessageAction => ({ title, run: () => undefined });

interface Settings {
  readonly 'ctxHub.localHub.port': number;
  readonly 'ctxHub.localHub.dataDirectory': string;
  readonly 'ctxHub.localHub.startOnDemand': boolean;
  readonly 'ctxHub.connection.defaultAddress': string;
  readonly 'ctxHub.connection.warnWhenUnreachable': boolean;
  readonly 'ctxHub.feed.pageSize': number;
  readonly 'ctxHub.feed.notify': boolean;
  readonly 'ctxHub.editor.showFileEntries': boolean;
  readonly 'ctxHub.rules.checkGitSources': boolean;
}

/** Reads a setting, falling back to its default if the configured value has the wrong type. */
export function getSetting<N extends keyof Settings>(name: N): Settings[N] {
  const settings = vscode.workspace.getConfiguration();
  const value = settings.get(name);
  const defaultValue = settings.inspect(name)?.defaultValue;
  return (typeof value === typeof defaultValue ? value : defaultValue) as Settings[N];
}

type ContextValue = boolean | string | readonly string[];

const contextValues = new Map<string, ContextValue>();

/**
 * Sets a context key used by the manifest's `when` clauses. Unchanged values aren't sent, because each call is a request
 * to the window, and requests pile up in memory while the window is busy.
 */
export function setContext(key: `ctxHub.${string}`, value: ContextValue): void {
  if (isDeepStrictEqual(contextValues.get(key), value)) return;
  contextValues.set(key, value);
  void vscode.commands.executeCommand('setContext', key, value);
}

/** Selects the Markdown files in any `.context` folder. */
export const CONTEXT_SELECTOR: vscode.DocumentSelector = { scheme: 'file', pattern: '**/.context/**/*.md' };

export const isContextFile = (document: vscode.TextDocument): boolean =>
  vscode.languages.match(CONTEXT_SELECTOR, document) > 0;

/** The alternatives of a glob for the entry files in `.context`, whose names can have any letter case. */
export const ENTRY_FILE_GLOBS = '*.[mM][dD],[eE][nN][tT][rR][iI][eE][sS]/**';

/** Calls `onChange` when a matching file is created, changed or deleted. */
export function watchFolder(dir: string, pattern: string, onChange: (uri: vscode.Uri) => unknown): vscode.Disposable {
  const watcher = vscode.workspace.createFileSystemWatcher(new vscode.RelativePattern(vscode.Uri.file(dir), pattern));
  const events = [watcher.onDidCreate, watcher.onDidChange, watcher.onDidDelete];
  return vscode.Disposable.from(watcher, ...events.map((subscribe) => subscribe(onChange)));
}

export type CommandHandler = (...args: unknown[]) => unknown;

/**
 * Registers commands and reports their errors to the user. Any error other than a HubError indicates a bug, so its
 * stack trace is logged.
 */
export function registerCommands(
  table: Readonly<Record<`ctxHub.${string}`, CommandHandler>>,
  log: vscode.LogOutputChannel,
): vscode.Disposable {
  const registrations = Object.entries(table).map(([name, handler]) =>
    vscode.commands.registerCommand(name, async (...args: unknown[]) => {
      try {
        return await handler(...args);
      } catch (error) {
        log.error(`${name}: ${getErrorMessage(error)}`);
        if (!(error instanceof HubError) && error instanceof Error) log.error(error.stack ?? '');
        void showError(getErrorMessage(error), { title: 'Show Log', run: () => log.show() });
        return undefined;
      }
    }),
  );
  return vscode.Disposable.from(...registrations);
}
