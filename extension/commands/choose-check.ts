/** The prompts with which a guideline gets its check and its name. Nothing here writes a file. */
import * as vscode from 'vscode';
import { removeBacktickBlocks } from '../../core/base/code-fence';
import { getErrorMessage } from '../../core/base/errors';
import { pluralize } from '../../core/base/units';
import { toSingleLine } from '../../core/entry/untrusted-text';
import type { RuleDefinition } from '../../core/rules/format-rule';
import { isRuleName, RULES_DIR, toRuleName } from '../../core/rules/model';
import { toMessageText, toQuickPickText, withoutIcons } from '../common/safe-text';
import { showWarning } from '../common/vscode-helpers';
import { createCodeCheck, type SuggestedCheck, suggestChecks } from '../rules/guideline-checks';
import type { CheckTrial, MatchList } from '../rules/rule-info';
import { formatMatchTotal } from '../rules/match-lists';
import { type RuleDraft, suggestPattern, suggestRuleName, toDraftDefinition, toUnusedName } from '../rules/suggestions';
import type { App } from './app';
import { askGlobsAndPattern } from './write-rules';

const TITLE = 'Turn into Rule';

export interface ChosenCheck {
  readonly definition: RuleDefinition;
  /** Undefined unless the check came from a piece of code. */
  readonly trial?: CheckTrial | undefined;
}

interface CheckItem extends vscode.QuickPickItem {
  readonly choose?: () => Promise<ChosenCheck | undefined>;
}

const createSeparator = (label: string): vscode.QuickPickItem => ({
  label,
  kind: vscode.QuickPickItemKind.Separator,
});

/**
 * Shows items immediately, and replaces them when their match counts arrive.
 */
export async function pickWhileCounting<T extends vscode.QuickPickItem>(
  options: Pick<vscode.QuickPick<T>, 'title' | 'placeholder' | 'items'>,
  pendingCounts: Promise<readonly T[]>,
): Promise<T | undefined> {
  const quickPick = Object.assign(vscode.window.createQuickPick<T>(), options, { busy: true, ignoreFocusOut: true });
  let isOpen = true;
  pendingCounts
    .then((items) => {
      if (!isOpen) return;
      const [activeItem] = quickPick.activeItems;
      const hasMoved = activeItem !== undefined && activeItem.label !== options.items[0]?.label;
      Object.assign(quickPick, { items, busy: false });
      if (hasMoved) quickPick.activeItems = items.filter(({ label }) => label === activeItem.label).slice(0, 1);
    })
    .catch((error: unknown) => {
      if (isOpen) quickPick.busy = false;
      void showWarning(`Couldn't count the matches. ${getErrorMessage(error)}`);
    });
  const chosenItem = await new Promise<T | undefined>((resolve) => {
    quickPick.onDidAccept(() => resolve(quickPick.selectedItems[0]));
    quickPick.onDidHide(() => resolve(undefined));
    quickPick.show();
  });
  isOpen = false;
  quickPick.dispose();
  return chosenItem;
}

const toLabel = (code: string): string => withoutIcons(toSingleLine(code));

function describeMatches(matches: MatchList): Pick<CheckItem, 'description' | 'detail'> {
  const [firstMatch] = matches.listed;
  if (firstMatch === undefined) return { description: formatMatchTotal(matches) };
  return {
    description: `${formatMatchTotal(matches)} in ${pluralize(matches.files.length, 'file')}`,
    detail: toLabel(`${firstMatch.file}:${firstMatch.line}: ${firstMatch.text}`),
  };
}

/** Offers the code in a guideline as checks, each with its number of matches. @returns undefined if canceled */
export async function chooseCheck({ rules }: App, root: string, draft: RuleDraft): Promise<ChosenCheck | undefined> {
  const tryChecks = (checks: readonly SuggestedCheck[]): Promise<CheckTrial[]> =>
    rules.service.call(
      'tryChecks',
      root,
      checks.map((suggestion) => ({ suggestion, globs: draft.globs })),
    );
  const toChosenCheck = (trial: CheckTrial | undefined): ChosenCheck | undefined =>
    trial && { trial, definition: toDraftDefinition({ ...draft, globs: trial.globs }, [trial.check]) };
  const askText = async (): Promise<ChosenCheck | undefined> => {
    const text = await vscode.window.showInputBox({
      title: TITLE,
      prompt: "Which text breaks the rule? Enter it as it's written in code.",
      placeHolder: 'console.log',
      validateInput: (value) => (suggestPattern(value) === '' ? 'Enter up to 200 characters.' : undefined),
      ignoreFocusOut: true,
    });
    const code = text?.trim();
    if (code === undefined) return undefined;
    const suggestion = { code, replacement: undefined, isDiscouraged: true, check: createCodeCheck(code) };
    return toChosenCheck((await tryChecks([suggestion]))[0]);
  };
  const askPattern = async (): Promise<ChosenCheck | undefined> => {
    const definition = await askGlobsAndPattern(TITLE, draft, '');
    return definition && { definition };
  };
  const titleSuggestions = suggestChecks(draft.title);
  const suggestions = titleSuggestions.length > 0 ? titleSuggestions : suggestChecks(removeBacktickBlocks(draft.body));
  const pendingCounts = tryChecks(suggestions);
  const listItems = (trials: readonly CheckTrial[]): CheckItem[] => {
    const items = suggestions.map(({ code, replacement, isDiscouraged }, index) => ({
      isDiscouraged,
      label:
        replacement === undefined
          ? `$(circle-slash) Forbid ${toLabel(code)}`
          : `$(wand) Forbid ${toLabel(code)}, and offer ${toLabel(replacement)} as the fix`,
      ...(trials[index] && describeMatches(trials[index].matches)),
      choose: async () => toChosenCheck((await pendingCounts)[index]),
    }));
    const mentionedItems = items.filter(({ isDiscouraged }) => !isDiscouraged);
    return [
      ...items.filter(({ isDiscouraged }) => isDiscouraged),
      createSeparator(''),
      { label: '$(edit) Forbid Other Text…', choose: askText },
      { label: '$(regex) Enter Files and a Regular Expression…', choose: askPattern },
      {
        label: '$(book) No Check',
        description: 'agents read the rule, but nothing is underlined',
        choose: () => Promise.resolve({ definition: toDraftDefinition(draft, []) }),
      },
      ...(mentionedItems.length === 0 ? [] : [createSeparator('also mentioned'), ...mentionedItems]),
    ];
  };
  const options = { title: toQuickPickText(draft.title), placeholder: 'What breaks this rule?', items: listItems([]) };
  return (await pickWhileCounting(options, pendingCounts.then(listItems)))?.choose?.();
}

/** The last prompt, which says what will be written. @returns undefined if canceled */
export async function askRuleName(
  app: App,
  root: string,
  { definition, trial }: ChosenCheck,
): Promise<string | undefined> {
  const takenNames = await app.rules.service.call('listTakenNames', root);
  const codeName = toRuleName(trial?.code ?? '').replaceAll(/[._]/g, '-');
  const suggestedName = suggestRuleName(codeName === '' ? definition.title : `no ${codeName}`);
  const validateInput = (name: string): string | undefined => {
    if (!isRuleName(toRuleName(name))) return 'Enter a name made of letters, digits and hyphens.';
    return takenNames.includes(toRuleName(name)) ? toMessageText(`"${toRuleName(name)}" already exists.`) : undefined;
  };
  const name = await vscode.window.showInputBox({
    title: 'Name the Rule',
    prompt: `This saves the rule in ${RULES_DIR}, sets up .context if needed, and lists the rule in AGENTS.md.`,
    value: toUnusedName(suggestedName, (candidate) => takenNames.includes(candidate)),
    validateInput,
    ignoreFocusOut: true,
  });
  return name && toRuleName(name);
}
