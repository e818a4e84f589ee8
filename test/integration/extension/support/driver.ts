/** Simulates a user who types, clicks and reads the screen in a VS Code window. */

import fs from 'node:fs';
import path from 'node:path';
import type { FrameLocator, Locator, Page } from 'playwright-core';
import { until } from '../../../support/processes';
import { fullScale } from '../../../support/scale';
import { RESUME_DRAWING } from './lean-workbench';

const DEADLINE_MS = 120_000;
/** The workbench can take minutes to load on a busy machine. */
const LOAD_DEADLINE_MS = 240_000;

const PALETTE_TIMEOUT_MS = 5_000;
/** How long to wait before assuming that a click on a row didn't register. */
const CLICK_TIMEOUT_MS = 10_000;
const SEARCH_TIMEOUT_MS = 20_000;
const MENU_TIMEOUT_MS = 500;

/** Released versions call the view "Shared Feed". */
export const FEED_TITLE = /\bfeed\b/i;

const takesScreenshots = fullScale || process.env['CTX_TEST_SCREENSHOTS'] === '1';

/** The default theme comes last, so that the window returns to it. */
const THEMES = [
  ['dark', { colorScheme: 'dark', forcedColors: 'none' }, '.vs-dark'],
  ['high-contrast', { colorScheme: 'dark', forcedColors: 'active' }, '.hc-black'],
  ['high-contrast-light', { colorScheme: 'light', forcedColors: 'active' }, '.hc-light'],
  ['light', { colorScheme: 'light', forcedColors: 'none' }, '.vs'],
] as const;

/**
 * Runs in the window to record status bar messages. Each message is visible for only four seconds, so a test on a busy
 * machine could otherwise miss it.
 */
const NOTE_STATUS = `{
  const bar = document.querySelector('.monaco-workbench .statusbar');
  globalThis.said = new Set();
  new MutationObserver(() => {
    for (const item of bar.querySelectorAll('.statusbar-item a')) said.add(item.textContent);
  }).observe(bar, { subtree: true, childList: true, characterData: true });
}`;

export function isIn(what: Locator, state: 'visible' | 'detached', withinMs: number): Promise<boolean> {
  return what.waitFor({ state, timeout: withinMs }).then(
    () => true,
    () => false,
  );
}

export class Driver {
  constructor(
    readonly page: Page,
    private readonly shots: string,
  ) {
    page.setDefaultTimeout(DEADLINE_MS);
  }

  /** Takes a screenshot only at full scale, or with CTX_TEST_SCREENSHOTS=1. */
  async screenshot(name: string): Promise<void> {
    if (takesScreenshots) await this.saveScreenshot(name);
  }

  async saveScreenshot(name: string): Promise<void> {
    fs.mkdirSync(this.shots, { recursive: true });
    await this.page.evaluate(RESUME_DRAWING);
    // The browser doesn't render a window that is behind another window.
    await this.page.bringToFront();
    await this.page.evaluate('new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))');
    // Stop animations, so that the screenshot shows the final state.
    await this.page.screenshot({ path: path.join(this.shots, `${name}.png`), animations: 'disabled' });
  }

  /**
   * Like {@link screenshot}, in each theme.
   * @param show brings up the subject, which a theme change may have closed
   */
  async screenshotThemes(name: string, show?: (theme: string) => Promise<unknown>): Promise<void> {
    const themes = takesScreenshots ? THEMES : THEMES.slice(-1);
    for (const [theme, media, selector] of themes) {
      await this.page.emulateMedia(media);
      await this.page.locator(`.monaco-workbench${selector}`).waitFor();
      await show?.(theme);
      await this.screenshot(`${name}-${theme}`);
    }
  }

  /** Waits until the workbench has loaded and accepts input. */
  async ready(): Promise<void> {
    await this.page.locator('.monaco-workbench .statusbar').waitFor({ timeout: LOAD_DEADLINE_MS });
    await this.page.evaluate(NOTE_STATUS);
  }

  async trust(yes: boolean): Promise<void> {
    await this.clickDialog(yes ? /^Yes/ : /^No/);
  }

  /** The Workspace Trust editor. */
  get trustPage(): Locator {
    return this.page.locator('.workspace-trust-editor');
  }

  /** Can fail, because a preview that is still loading may swallow the shortcut or take the focus. */
  private async openQuickInput(shortcut: string): Promise<boolean> {
    await this.page.keyboard.press(shortcut);
    return isIn(this.input, 'visible', PALETTE_TIMEOUT_MS);
  }

  /** Runs a command from the Command Palette by its title. */
  async palette(title: string, category = 'ctx Hub'): Promise<void> {
    await this.page.evaluate('said.clear()');
    // Wait until the command's row has focus. The row may also appear in the unfiltered list, where Enter would run a
    // different command.
    const row = this.page.locator('.quick-input-list .monaco-list-row.focused', { hasText: `${category}: ${title}` });
    await until(
      `the palette has "${title}"`,
      async () => {
        if (!(await this.openQuickInput('F1'))) return false;
        await this.page.keyboard.insertText(`${category}: ${title}`);
        if (await isIn(row, 'visible', PALETTE_TIMEOUT_MS)) return true;
        // Another command can match too and come first.
        await this.page.keyboard.press('ArrowDown');
        if (await isIn(row, 'visible', MENU_TIMEOUT_MS)) return true;
        // An open palette doesn't pick up commands from a newly installed extension, so close it and try again.
        await this.page.keyboard.press('Escape');
        return false;
      },
      DEADLINE_MS,
    );
    await this.page.keyboard.press('Enter');
  }

  /** Presses Share's shortcut, and picks a type or another item. */
  async newEntry(label: string): Promise<void> {
    const picker = this.page.locator('.quick-input-widget input[placeholder^="What do you want to share"]');
    const open = async (): Promise<boolean> => (await picker.isVisible()) || this.openQuickInput('Shift+Alt+S');
    await this.page.evaluate('said.clear()');
    await until('Share is open', open, DEADLINE_MS);
    await picker.waitFor();
    await this.choose(label);
  }

  /** Waits until a document has the keyboard. */
  async writesIn(name: string): Promise<void> {
    await this.page.locator('.tab.active', { hasText: name }).waitFor();
    await this.page.locator('.quick-input-widget:visible').waitFor({ state: 'detached' });
    await this.page.locator('.editor-instance .monaco-editor.focused').first().waitFor();
  }

  /** Runs a command from the feed's menu. While the feed is the only view, that is the side bar's menu. */
  async feedMenu(...labels: readonly [string, ...string[]]): Promise<void> {
    const header = this.viewHeader('Feed');
    const isOnlyView = !(await header.isVisible());
    if (!isOnlyView) await header.hover();
    const bar = isOnlyView ? this.page.locator('.sidebar .title-actions') : header;
    await this.useMenu(() => bar.locator('.action-label[aria-label*="More Actions"]').click(), ...labels);
  }

  /** Opens Remove from a row's menu, and picks one of its ways. */
  async remove(row: Locator, way: string): Promise<void> {
    await this.contextMenu(row, 'Remove…');
    await this.choose(way);
  }

  /** Opens a link as if the user had clicked it in another application. */
  async openLink(link: string): Promise<void> {
    // Only an older VS Code asks first.
    const question = this.dialog("Allow 'ctx Hub' extension to open this URI?");
    await this.page.removeLocatorHandler(question);
    await this.page.addLocatorHandler(question, () => this.clickDialog('Open'));
    await this.palette('Open URL', 'Developer');
    // This command passes only the editor's own scheme on to extensions.
    await this.answer([['URL to open', link.replace(/^vscode:/, 'code-oss:')]]);
  }

  /** Opens a workspace file by name. */
  async openFile(name: string): Promise<void> {
    const row = this.page.locator('.quick-input-list .monaco-list-row.focused', { hasText: name });
    const find = async (): Promise<boolean> => {
      if (!(await this.openQuickInput('Control+P'))) return false;
      await this.page.keyboard.insertText(name);
      if (await isIn(row, 'visible', SEARCH_TIMEOUT_MS)) return true;
      await this.page.keyboard.press('Escape');
      return false;
    };
    await until(`Quick Open has "${name}"`, find, DEADLINE_MS);
    await this.page.keyboard.press('Enter');
    await this.page.locator('.tab.active', { hasText: name }).waitFor();
    await this.page.locator('.editor-instance .monaco-editor.focused').first().waitFor();
  }

  /** The content of the visible page or Markdown preview. */
  get webview(): FrameLocator {
    return this.page.frameLocator('iframe.webview:visible').frameLocator('#active-frame');
  }

  /** A page takes longer than the workbench to switch themes. */
  async webviewHasTheme(theme: string): Promise<void> {
    await this.webview.locator(`body.vscode-${theme}`).waitFor();
  }

  /** A modal dialog. */
  dialog(text: string): Locator {
    return this.page.locator('.monaco-dialog-box', { hasText: text });
  }

  async clickDialog(label: string | RegExp): Promise<void> {
    // Hold on to this dialog's button, because the next dialog can open at once.
    const button = await this.page.locator('.monaco-dialog-box .monaco-button', { hasText: label }).elementHandle();
    await button.click();
    await button.waitForElementState('hidden');
  }

  /** Clicks through a context menu and waits for it to close. */
  async contextMenu(target: Locator, ...labels: readonly [string, ...string[]]): Promise<void> {
    const show = async (): Promise<void> => {
      await this.moveMouseAway();
      await target.click({ button: 'right' });
    };
    await this.useMenu(show, ...labels);
  }

  private async useMenu(show: () => Promise<void>, ...labels: readonly [string, ...string[]]): Promise<void> {
    const item = (label: string): Locator => this.page.locator('.monaco-menu .action-item', { hasText: label }).last();
    // A view that refreshes can move the target or close the menu, so open the menu until it has the item.
    const open = async (): Promise<boolean> => {
      await show();
      if (await isIn(item(labels[0]), 'visible', PALETTE_TIMEOUT_MS)) return true;
      await this.page.keyboard.press('Escape');
      return false;
    };
    await until(`the menu has "${labels[0]}"`, open, DEADLINE_MS);
    for (const [at, label] of labels.entries()) {
      const next = labels[at + 1];
      const after = next === undefined ? this.page.locator('.monaco-menu').first() : item(next);
      const state = next === undefined ? 'detached' : 'visible';
      // A menu ignores clicks for 100 ms after it opens, so that a long press doesn't select an item.
      const clickOnce = async (): Promise<boolean> => {
        await item(label)
          .click({ timeout: PALETTE_TIMEOUT_MS })
          .catch(() => undefined);
        return isIn(after, state, MENU_TIMEOUT_MS);
      };
      await until(`the menu takes "${label}"`, clickOnce, DEADLINE_MS);
    }
    await this.moveMouseAway();
  }

  get input(): Locator {
    return this.page.locator('.quick-input-widget:visible input[type=text]').first();
  }

  /** Answers the steps of a dialog one by one. Each step is identified by its prompt. */
  async answer(steps: readonly (readonly [prompt: string, text: string])[]): Promise<void> {
    for (const [prompt, text] of steps) {
      await this.page.locator('.quick-input-widget:visible', { hasText: prompt }).waitFor();
      await this.page.keyboard.insertText(text);
      await this.page.keyboard.press('Enter');
    }
  }

  /** Selects a list item with the keyboard. */
  async choose(label: string): Promise<void> {
    await this.page.locator('.quick-input-list .monaco-list-row', { hasText: label }).first().waitFor();
    await this.page.keyboard.insertText(label);
    await this.page.keyboard.press('Enter');
  }

  /** Fills in the tab stops of a new entry. */
  async fillIn(...texts: readonly string[]): Promise<void> {
    for (const [at, text] of texts.entries()) {
      if (at > 0) await this.page.keyboard.press('Tab');
      await this.page.keyboard.insertText(text);
    }
  }

  /** The CodeLens above an entry. */
  lens(title: string): Locator {
    return this.page.locator('.codelens-decoration a', { hasText: title }).first();
  }

  /** Toggles items in a multi-select quick pick, then confirms it. */
  async toggle(...labels: readonly string[]): Promise<void> {
    for (const label of labels) {
      const row = this.page.locator('.quick-input-list .monaco-list-row', { hasText: label }).first();
      const box = row.locator('[role=checkbox], input[type=checkbox]').first();
      const before = await box.isChecked();
      await box.click();
      await until(`"${label}" is toggled`, async () => (await box.isChecked()) !== before);
    }
    await this.page.locator('.quick-input-widget:visible .monaco-button', { hasText: 'OK' }).click();
    await this.page.locator('.quick-input-widget:visible').waitFor({ state: 'detached' });
  }

  async openFeed(): Promise<void> {
    if (await this.title(FEED_TITLE).isVisible()) return;
    const icon = this.page.locator('a[aria-label^="\u202Fctx Hub"]');
    // Click the icon's container, because the badge covers the icon.
    await this.page.locator('.activitybar .action-item', { has: icon }).click();
    await this.title(FEED_TITLE).waitFor();
  }

  /** Expands a view that starts out collapsed. */
  async openView(view: 'Projects' | 'Rules'): Promise<void> {
    await this.openFeed();
    const header = this.viewHeader(view);
    if ((await header.getAttribute('aria-expanded')) === 'false') await header.locator('.title').click();
  }

  /** The heading of the side bar, or of one of its views if it has several. */
  title(pattern: RegExp): Locator {
    return this.page.locator('.sidebar :is(.title-label, .pane-header .title):visible', { hasText: pattern }).first();
  }

  /** Waits for a status bar message, including any shown since the last command. */
  async status(pattern: RegExp): Promise<void> {
    const texts = `[...said, ...[...document.querySelectorAll('.statusbar-item a')].map((item) => item.textContent)]`;
    const says = async (): Promise<boolean> =>
      (await this.page.evaluate<string[]>(texts)).some((text) => pattern.test(text));
    await until(`the status bar says ${String(pattern)}`, says, DEADLINE_MS);
  }

  /** Waits until the project is connected and in sync. */
  async connected(): Promise<void> {
    await this.page.locator('.statusbar-item[aria-label^="ctx Hub: connected"]').waitFor();
  }

  row(title: string): Locator {
    return this.page.locator('.sidebar .monaco-list-row', { hasText: title }).first();
  }

  /** A row's tooltip stays until the mouse leaves the row, and Playwright doesn't move the mouse to a covered target. */
  private moveMouseAway(): Promise<void> {
    return this.page.mouse.move(0, 0);
  }

  async clickRow(row: string | Locator): Promise<void> {
    await (typeof row === 'string' ? this.row(row) : row).click();
    await this.moveMouseAway();
  }

  /**
   * Expands a row until it shows a child. Retries if necessary, because VS Code folds a row again if it was expanded
   * during a refresh of its parent.
   */
  async expandRow(title: string, child: string): Promise<void> {
    const row = this.row(title);
    const expand = async (): Promise<boolean> => {
      if ((await row.getAttribute('aria-expanded')) === 'false') await this.clickRow(row);
      return isIn(this.row(child), 'visible', PALETTE_TIMEOUT_MS);
    };
    await until(`"${title}" shows "${child}"`, expand, DEADLINE_MS);
  }

  /** A feed row that a screen reader calls unread. */
  unreadRow(title: string): Locator {
    return this.page.locator('.sidebar .monaco-list-row[aria-label*=", unread"]', { hasText: title }).first();
  }

  /** Drags the side bar's edge. */
  async resizeSideBar(width: number): Promise<void> {
    const bar = await this.page.locator('.part.sidebar').boundingBox();
    if (bar === null) throw new Error('the side bar is not visible');
    await this.page.mouse.move(bar.x + bar.width, bar.y + 300);
    await this.page.mouse.down();
    await this.page.mouse.move(bar.x + width, bar.y + 300, { steps: 5 });
    await this.page.mouse.up();
  }

  /** Drags a view's upper edge. A view that starts out collapsed opens with room for only five rows. */
  async enlargeView(view: string, pixels: number): Promise<void> {
    const pane = await this.viewHeader(view).locator('..').boundingBox();
    if (pane === null) throw new Error(`${view} is not visible`);
    await this.page.mouse.move(pane.x + 100, pane.y);
    await this.page.mouse.down();
    await this.page.mouse.move(pane.x + 100, pane.y - pixels, { steps: 5 });
    await this.page.mouse.up();
  }

  /** A row in one of the side bar's views. */
  viewRow(view: string, title: string): Locator {
    const header = this.page.locator('.pane-header .title', { hasText: view });
    return this.page.locator('.sidebar .pane', { has: header }).locator('.monaco-list-row', { hasText: title }).first();
  }

  /** The header of one of the side bar's views, with its description and buttons. */
  viewHeader(view: string): Locator {
    return this.page.locator('.sidebar .pane-header', { has: this.page.locator('.title', { hasText: view }) });
  }

  async clickViewAction(view: string, label: string): Promise<void> {
    await this.viewHeader(view).hover();
    await this.viewHeader(view).locator(`.action-label[aria-label^="${label}"]`).click();
  }

  /** Shows a row's tooltip. Retries if necessary, because VS Code dismisses the tooltip whenever the view changes. */
  async hover(title: string, text: string): Promise<Locator> {
    const hover = this.page.locator('.monaco-hover:visible', { hasText: text });
    const point = async (): Promise<boolean> => {
      await this.moveMouseAway();
      await this.row(title).hover();
      return isIn(hover, 'visible', PALETTE_TIMEOUT_MS);
    };
    await until(`"${title}" shows "${text}"`, point, DEADLINE_MS);
    return hover;
  }

  /**
   * Clicks a row's inline action, which appears on hover. Retries if necessary, because a click can be lost when the
   * view changes and VS Code recreates the button.
   */
  async clickRowAction(title: string, label: string, isDone: () => boolean | Promise<boolean>): Promise<void> {
    for (let clicks = 0; clicks < 3; clicks++) {
      await this.row(title).hover();
      await this.row(title).locator(`.action-label[aria-label*="${label}"]`).click();
      await this.moveMouseAway();
      if (await until(label, isDone, CLICK_TIMEOUT_MS).catch(() => false)) return;
    }
    throw new Error(`${label} did nothing, three times`);
  }

  welcome(text: string): Locator {
    return this.page.locator('.sidebar .welcome-view-content', { hasText: text }).first();
  }

  async clickWelcome(label: string): Promise<void> {
    await this.page.locator('.sidebar .welcome-view-content .monaco-button', { hasText: label }).first().click();
  }

  async clickWelcomeLink(label: string): Promise<void> {
    await this.page.locator('.sidebar .welcome-view-content p a', { hasText: label }).first().click();
  }

  toasts(text: string): Locator {
    return this.page.locator('.notification-toast', { hasText: text });
  }

  async clickToast(text: string, label: string): Promise<void> {
    await this.toasts(text)
      .locator('.monaco-button, a', { hasText: new RegExp(`^${label}`) })
      .click();
  }

  /** Dismisses all notifications. Uses a command, because a notification can disappear before the mouse reaches it. */
  async clearToasts(): Promise<void> {
    await this.palette('Clear All Notifications', 'Notifications');
    await this.page.locator('.notification-toast').first().waitFor({ state: 'detached' });
  }
}
