/** Completes steps of the Get Started walkthrough. */

import * as vscode from 'vscode';
import type { App } from './app';

/**
 * Checks off a step. The manifest's completion events aren't enough, because VS Code misses those that occur before it
 * has loaded its walkthroughs.
 */
export function completeWalkthroughStep({ context }: App, step: 'share' | 'read' | 'invite' | 'agents'): void {
  const id = `${context.extension.id}#start#${step}`;
  // The command is missing in some editors, and it reports an error after saving a step that isn't loaded yet.
  vscode.commands.executeCommand('welcome.markStepComplete', id).then(undefined, () => undefined);
}
