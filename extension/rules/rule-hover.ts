/** Adds a rule's formatted text to the hover of a violation. A diagnostic's own message can't be formatted. */
import * as vscode from 'vscode';
import { getLinkedRule } from '../language/rule-links';
import { formatRuleHover } from './rule-hover-text';
import type { RuleServiceClient } from './service-client';

export function provideRuleHover(service: RuleServiceClient): vscode.Disposable {
  return vscode.languages.registerHoverProvider([{ scheme: 'file' }, { scheme: 'untitled' }], {
    provideHover: async ({ uri }, position) => {
      const locations = vscode.languages
        .getDiagnostics(uri)
        .filter(({ range }) => range.contains(position))
        .flatMap((diagnostic) => getLinkedRule(diagnostic) ?? []);
      const rules = await Promise.all(locations.map((location) => service.call('findRule', location)));
      const texts = new Set(rules.map((rule) => (rule === undefined ? '' : formatRuleHover(rule))));
      const contents = [...texts].filter((text) => text !== '').map((text) => new vscode.MarkdownString(text));
      return contents.length === 0 ? undefined : new vscode.Hover(contents);
    },
  });
}
