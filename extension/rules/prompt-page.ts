/** A page that asks the user to confirm something. Only one is open at a time. */

import * as vscode from 'vscode';
import { toTabName } from '../common/safe-text';
import { LivePage } from '../feed/pages/live-page';
import type { Answer, QuestionPage } from '../webview/page-messages';
import { OPEN_MATCH_COMMAND } from './rule-layout';

const BUTTON_LABELS = {
  follow: 'Follow',
  share: 'Share Rule',
  create: 'Create Rule',
  update: 'Accept Update',
} as const;

export type PromptKind = keyof typeof BUTTON_LABELS;

interface Prompt extends Omit<QuestionPage, 'kind' | 'button'> {
  readonly kind: PromptKind;
  /** What it is about, for its tab. */
  readonly name: string;
}

export class PromptPage implements vscode.Disposable {
  private openPrompt: { readonly kind: PromptKind; readonly page: LivePage<Answer> } | undefined;

  /**
   * @param laterOffers replaces the offers once it resolves
   * @returns undefined if the user closes the page, or if another prompt replaces it
   */
  ask(
    { kind, name, ...content }: Prompt,
    laterOffers?: Promise<NonNullable<Prompt['offers']>>,
  ): Promise<Answer | undefined> {
    this.dispose();
    const button = BUTTON_LABELS[kind];
    const title = toTabName(kind === 'share' || kind === 'create' ? `${button} ${name}` : name);
    const panel = vscode.window.createWebviewPanel('ctxHubPrompt', title, vscode.ViewColumn.Active, {
      retainContextWhenHidden: true,
    });
    const answer = Promise.withResolvers<Answer | undefined>();
    const page = new LivePage<Answer>(panel, { commands: [OPEN_MATCH_COMMAND], respond: answer.resolve });
    this.openPrompt = { kind, page };
    panel.onDidDispose(() => {
      if (this.openPrompt?.page === page) this.openPrompt = undefined;
      answer.resolve(undefined);
    });

    const question = { ...content, kind: 'question', button } as const;
    page.show(question);
    void laterOffers?.then((offers) => page.show({ ...question, offers }));
    return answer.promise.finally(() => void panel.dispose());
  }

  /** Does nothing unless the active tab is a prompt of this kind. */
  confirm(kind: PromptKind): void {
    if (this.openPrompt?.kind === kind && this.openPrompt.page.panel.active)
      this.openPrompt.page.post({ kind: 'confirm' });
  }

  dispose(): void {
    this.openPrompt?.page.panel.dispose();
  }
}
