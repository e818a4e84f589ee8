/**
 * Makes ctx use the Git that VS Code has found, which may not be on the PATH. The choice is a variable of this process,
 * so the CLI, the hub and the language server inherit it.
 */

import { setTimeout as delay } from 'node:timers/promises';
import * as vscode from 'vscode';
import { findGitOnPath, GIT_VARIABLE, isUsableGit } from '../../core/machine/git/process';

/** How long activation waits for VS Code's search. A later result still applies. */
const SEARCH_TIMEOUT_MS = 5_000;

interface GitExtension {
  /** @throws if Git is turned off or wasn't found */
  readonly getAPI: (version: 1) => { readonly git: { readonly path: string } };
}

/** Reads `git.path`, which may be a list. A workspace's value is ignored, because it could name any program. */
function readConfiguredGit(): string | undefined {
  const setting = vscode.workspace.getConfiguration('git').inspect('path')?.globalValue;
  return [setting].flat().find((file): file is string => typeof file === 'string' && isUsableGit(file));
}

async function askGitExtension(): Promise<string | undefined> {
  try {
    const extension = await vscode.extensions.getExtension<GitExtension>('vscode.git')?.activate();
    const file = extension?.getAPI(1).git.path ?? '';
    return isUsableGit(file) ? file : undefined;
  } catch {
    return undefined;
  }
}

/** Returns the variables for a `ctx` that doesn't inherit this process's environment. */
export function getEditorGitVariables(): Readonly<Record<string, string>> {
  const file = process.env[GIT_VARIABLE];
  return file === undefined ? {} : { [GIT_VARIABLE]: file };
}

export class EditorGit implements vscode.Disposable {
  private readonly changeEmitter = new vscode.EventEmitter<void>();
  /** Fires when running processes have a different Git than new ones would get. */
  readonly onDidChange = this.changeEmitter.event;
  /** The user's own value, which applies if VS Code has no other Git than the PATH. */
  private readonly inheritedGit = process.env[GIT_VARIABLE];
  private readonly subscriptions = vscode.Disposable.from(
    this.changeEmitter,
    // The Git extension starts only once the workspace is trusted.
    vscode.extensions.onDidChange(() => void this.find()),
    vscode.workspace.onDidChangeConfiguration((event) => event.affectsConfiguration('git.path') && void this.find()),
  );

  constructor(private readonly terminalVariables: vscode.EnvironmentVariableCollection) {}

  /** Waits for VS Code only if there is no other Git, so that activation usually isn't delayed. */
  async find(): Promise<void> {
    const configuredGit = readConfiguredGit();
    if (configuredGit !== undefined) {
      this.use(configuredGit);
      return;
    }

    const search = askGitExtension().then((file) => this.use(file));
    if (findGitOnPath() === undefined) await Promise.race([search, delay(SEARCH_TIMEOUT_MS)]);
  }

  dispose(): void {
    this.subscriptions.dispose();
  }

  private use(editorGit: string | undefined): void {
    const file = editorGit === undefined || editorGit === findGitOnPath() ? this.inheritedGit : editorGit;
    if (file === undefined) this.terminalVariables.delete(GIT_VARIABLE);
    else this.terminalVariables.replace(GIT_VARIABLE, file);
    if (file === process.env[GIT_VARIABLE]) return;

    if (file === undefined) Reflect.deleteProperty(process.env, GIT_VARIABLE);
    else process.env[GIT_VARIABLE] = file;
    this.changeEmitter.fire();
  }
}
