/** The manifest and the code have the same commands, views, settings and context keys. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import * as z from 'zod';
import { buildInvitationLink } from '../../../core/model/protocol/invitation-link';
import { FEED_STATES } from '../../../extension/project/connection-status';

const menuItem = z.looseObject({
  command: z.string().optional(),
  submenu: z.string().optional(),
  when: z.string().optional(),
  group: z.string().optional(),
});
const setting = z.looseObject({ default: z.unknown(), scope: z.string() });
const manifestSchema = z.looseObject({
  name: z.string(),
  publisher: z.string(),
  activationEvents: z.array(z.string()),
  capabilities: z.looseObject({
    untrustedWorkspaces: z.looseObject({ supported: z.string(), restrictedConfigurations: z.array(z.string()) }),
  }),
  contributes: z.looseObject({
    commands: z.array(z.looseObject({ command: z.string(), title: z.string(), category: z.string() })),
    mcpServerDefinitionProviders: z.array(z.object({ id: z.string(), label: z.string() })),
    submenus: z.array(z.looseObject({ id: z.string() })),
    menus: z.record(z.string(), z.array(menuItem)),
    views: z.record(z.string(), z.array(z.looseObject({ id: z.string() }))),
    viewsContainers: z.looseObject({ activitybar: z.array(z.looseObject({ id: z.string(), title: z.string() })) }),
    viewsWelcome: z.array(z.looseObject({ view: z.string(), when: z.string(), contents: z.string() })),
    configuration: z.array(z.looseObject({ title: z.string(), properties: z.record(z.string(), setting) })),
  }),
});

const text = fs.readFileSync('package.json', 'utf8');
const manifest = manifestSchema.parse(JSON.parse(text));
const { contributes } = manifest;
const sorted = (values: Iterable<string>): string[] => [...new Set(values)].sort();

const code = fs
  .readdirSync('extension', { recursive: true, encoding: 'utf8' })
  .filter((name) => name.endsWith('.ts'))
  .map((name) => fs.readFileSync(`extension/${name}`, 'utf8'))
  .join('\n');
/** Searches the source code for extension identifiers that match a pattern. */
const inCode = (pattern: RegExp): string[] => sorted([...code.matchAll(pattern)].map(([, name = '']) => name));
const MAX_PALETTE_COMMANDS = 15;
const FEED_VIEW = 'ctxHub.feed';
const VIEWS = [FEED_VIEW, 'ctxHub.records', 'ctxHub.projects', 'ctxHub.rules'];
const STATUS_ITEMS = inCode(/createStatusBarItem\(\s*'(.+?)'/g);
/** The keys of the command table. */
const known = inCode(/^ {4}'(ctxHub\.[\w.]+)': /gm);
const conditionsInCode = inCode(/setContext\w*\(\s*'(ctxHub\.\w+)'/g);
const settings = contributes.configuration.flatMap(({ properties }) => Object.entries(properties));
/** Settings that control where data goes or what runs. */
const RESTRICTED = /^ctxHub\.(?:localHub|connection)\./;

describe('manifest and code', () => {
  it('contribute and implement the same commands', () => {
    assert.deepEqual(sorted(contributes.commands.map((contribution) => contribution.command)), known);
  });

  it('the code uses no undeclared identifiers', () => {
    const servers = contributes.mcpServerDefinitionProviders.map(({ id }) => id);
    const others = [
      ...VIEWS,
      ...VIEWS.map((view) => `${view}.focus`),
      ...STATUS_ITEMS,
      ...inCode(/VIEW_TYPE = '(.+?)'/g),
      ...servers,
      ...conditionsInCode,
      ...settings.map(([name]) => name),
    ];
    const unknown = inCode(/'(ctxHub\.[\w.]+)'/g).filter((name) => !known.includes(name) && !others.includes(name));
    assert.deepEqual(unknown, []);
  });

  it('menus and welcome views refer only to existing commands', () => {
    const inMenus = Object.values(contributes.menus).flatMap((items) => items.flatMap((item) => item.command ?? []));
    const inTexts = contributes.viewsWelcome.flatMap(({ contents }) =>
      [...contents.matchAll(/\(command:(ctxHub\.[\w.]+)\)/g)].map((match) => match[1] ?? ''),
    );
    assert.deepEqual(sorted([...inMenus, ...inTexts].filter((name) => !known.includes(name))), []);
  });

  it('submenus that are shown are declared', () => {
    const declared = contributes.submenus.map((submenu) => submenu.id);
    const shown = Object.values(contributes.menus).flatMap((items) => items.flatMap((item) => item.submenu ?? []));
    assert.deepEqual(sorted([...new Set(shown)]), sorted(declared));
  });

  it('feed row commands are hidden from the Command Palette, except for those of an open entry', () => {
    const hidden = (contributes.menus['commandPalette'] ?? []).filter((item) => item.when === 'false');
    const names = hidden.map((item) => item.command);
    const ofRows = known.filter((name) => name.startsWith('ctxHub.feed.'));
    assert.deepEqual(
      ofRows.filter((name) => !names.includes(name)),
      ['copyLink', 'eraseNote', 'flag', 'markDone', 'reply', 'showHistory'].map((name) => `ctxHub.feed.${name}`),
    );
  });

  /** The commands that the palette has in a connected project without rules or news, while code is open. */
  function listEverydayCommands() {
    const holding = ['ctxHub.connected', 'ctxHub.hasEntries', 'ctxHub.hasContext', 'workspaceFolderCount > 0'];
    const conditions = new Map(contributes.menus['commandPalette']?.map(({ command, when }) => [command, when]));
    return contributes.commands.filter(({ command }) => {
      const when = conditions.get(command);
      return when === undefined || holding.some((condition) => when.startsWith(condition));
    });
  }

  it(`the Command Palette has at most ${MAX_PALETTE_COMMANDS} everyday commands`, () => {
    const titles = listEverydayCommands().map(({ title }) => title);
    assert.ok(titles.length <= MAX_PALETTE_COMMANDS, titles.join(', '));
  });

  it('typing "share" in the Command Palette finds only Share and its four types', () => {
    const titles = listEverydayCommands().map(({ title }) => title);
    assert.deepEqual(sorted(titles.filter((title) => /share/i.test(title))), [
      'Share',
      'Share a Convention…',
      'Share a Decision (ADR)…',
      'Share a Learning…',
      'Share a Task…',
    ]);
  });

  it("the code's context menu has only one submenu", () => {
    assert.deepEqual(
      contributes.menus['editor/context']?.map(({ submenu }) => submenu),
      ['ctxHub.editor'],
    );
  });

  it("the feed's ⋯ menu has at most six items", () => {
    const items = (contributes.menus['view/title'] ?? []).filter(
      ({ when = '', group = '' }) => when.includes(FEED_VIEW) && !group.startsWith('navigation'),
    );
    assert.ok(items.length > 0 && items.length <= 6, JSON.stringify(items));
  });

  it('commands that the palette hides are in a menu, unless another command does their job', () => {
    const merged = [
      'ctxHub.shareSelection',
      'ctxHub.continueInEditor',
      'ctxHub.publishPending',
      'ctxHub.publishChanged',
      'ctxHub.groupByDay',
      'ctxHub.showMenu',
      'ctxHub.feed.markOutdated',
      'ctxHub.feed.showAllNotes',
      'ctxHub.groupByProject',
      'ctxHub.thisFile.focus',
      'ctxHub.guidelines.focus',
      ...['follow', 'update', 'share', 'create'].map((kind) => `ctxHub.review.${kind}`),
    ];
    const { commandPalette = [], ...menus } = contributes.menus;
    const offered = new Set(Object.values(menus).flatMap((items) => items.map(({ command }) => command)));
    const hidden = commandPalette.flatMap(({ command = '', when }) => (when === 'false' ? [command] : []));
    for (const { contents } of contributes.viewsWelcome)
      for (const [, name] of contents.matchAll(/command:([\w.]+)/g)) offered.add(name);
    // One mention is the command's handler. Another is a button, a row or a link.
    const unreachable = hidden.filter((name) => !offered.has(name) && code.split(`'${name}'`).length <= 2);
    assert.deepEqual(sorted(unreachable), sorted(merged));
  });

  it("keep VS Code from capitalizing the product's name", () => {
    // Its style capitalizes each word. A narrow no-break space counts as the start of a word, and has no capital.
    assert.equal(contributes.viewsContainers.activitybar[0]?.title, '\u202Fctx Hub');
  });

  it('contribute and implement the same views', () => {
    assert.deepEqual(
      Object.keys(contributes.views),
      contributes.viewsContainers.activitybar.map((container) => container.id),
    );
    assert.deepEqual(
      Object.values(contributes.views).flatMap((views) => views.map((view) => view.id)),
      VIEWS,
    );
  });

  it('declare the same MCP server provider', () => {
    assert.deepEqual(
      contributes.mcpServerDefinitionProviders.map(({ id }) => id),
      inCode(/registerMcpServerDefinitionProvider\('(.+?)'/g),
    );
  });

  it('the empty feed has a welcome view for each state', () => {
    const states = contributes.viewsWelcome.map(({ view, when }) => {
      assert.equal(view, FEED_VIEW);
      const [first = '', ...more] = when.split(' && ');
      for (const condition of more) assert.ok(conditionsInCode.includes(condition.replace(/^!| ==.*/, '')), condition);
      return /^ctxHub\.feedState == '(\w+)'$/.exec(first)?.[1] ?? when;
    });
    assert.deepEqual(sorted([...new Set(states)]), sorted(FEED_STATES));
  });

  it('each welcome view has one sentence and at most one button', () => {
    for (const { contents } of contributes.viewsWelcome) {
      const [sentence = '', ...buttons] = contents.split('\n\n');
      assert.doesNotMatch(sentence, /\. [A-Z]/);
      assert.ok(buttons.length <= 1 && buttons.every((button) => /^\[[^\]]+\]\([^)]+\)$/.test(button)), contents);
    }
  });

  it('the Command Palette offers to filter the feed and to mark it as read', () => {
    const hidden = contributes.menus['commandPalette']?.flatMap((item) => (item.when === 'false' ? item.command : []));
    for (const name of ['ctxHub.filterFeed', 'ctxHub.markAllRead']) assert.equal(hidden?.includes(name), false, name);
  });

  it('typing "ADR" in the Command Palette finds the commands that write, share and search them', () => {
    const hidden = contributes.menus['commandPalette']?.flatMap((item) => (item.when === 'false' ? item.command : []));
    const found = contributes.commands.filter(
      ({ command, title }) => title.includes('ADR') && !hidden?.includes(command),
    );
    for (const name of ['newDecision', 'mirrorRepository', 'searchEntries'])
      assert.ok(
        found.some(({ command }) => command === `ctxHub.${name}`),
        name,
      );
  });

  it('declare and read the same settings', () => {
    assert.deepEqual(
      sorted(settings.map(([name]) => name)),
      inCode(/'(ctxHub\.(?:localHub|connection|feed|editor|rules)\.[a-z]\w*)'/g).filter(
        (name) => !known.includes(name) && !name.endsWith('.focus'),
      ),
    );
  });

  it('settings that control where data goes or what runs are machine-scoped and restricted', () => {
    const { untrustedWorkspaces } = manifest.capabilities;
    assert.equal(untrustedWorkspaces.supported, 'limited');
    const restricted = settings.map(([name]) => name).filter((name) => RESTRICTED.test(name));
    assert.deepEqual(sorted(untrustedWorkspaces.restrictedConfigurations), sorted(restricted));
    for (const [name, { scope }] of settings) assert.equal(scope === 'machine', restricted.includes(name), name);
  });

  it('when clauses use only context keys that the code sets', () => {
    const conditions = [...text.matchAll(/"(?:(?:when|enablement)": "|onContext:)([^"]*)"/g)].map(
      (match) => match[1] ?? '',
    );
    const used = new Set(conditions.flatMap((when) => when.match(/ctxHub\.\w+/g) ?? []));
    for (const view of VIEWS) used.delete(view);
    assert.deepEqual(sorted(used), conditionsInCode);
  });

  it('agree on the address at which an invite link opens the extension', () => {
    assert.ok(buildInvitationLink('').startsWith(`vscode://${manifest.publisher}.${manifest.name}/join?`));
    assert.ok(manifest.activationEvents.includes('onUri'));
  });
});
