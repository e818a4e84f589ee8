/** The main web UI workflows in Firefox. Skipped if Firefox isn't installed. */

import assert from 'node:assert/strict';
import { openSession } from '../../../core/client/transport/hub-session';
import { FIREFOX, type Firefox, startFirefox } from '../../support/firefox';
import { type HubProcess, registerClient, startHub } from '../../support/hub-process';
import { removeTempDirs } from '../../support/processes';
import { shared } from '../../support/shared-entry';

describe('the web UI in Firefox', () => {
  let hub: HubProcess | undefined;
  let firefox: Firefox | undefined;

  after(async () => {
    await firefox?.close();
    await hub?.stop();
    removeTempDirs();
  });

  it('signs in, searches by keyboard, opens an entry, and fits charts and tables on a phone', async function () {
    if (FIREFOX === undefined) return this.skip();
    hub = await startHub();
    const { token } = await registerClient(hub, 'billing', 'ada@laptop');
    const session = await openSession({ address: hub.address, token });
    const timestamp = new Date().toISOString();
    await session.publish([
      shared('utc', { timestamp, content: 'Store timestamps in `UTC`\n\n**Decision**: Every column has a zone' }),
      shared('round', { timestamp, content: 'Round half to even' }),
    ]);
    const code = await session.requestSignInCode();
    await session.close();
    firefox = await startFirefox(FIREFOX);
    const title = `document.querySelector('article h1')?.textContent`;
    await firefox.goTo(`http://ctx-hub.localhost:${hub.port}/join#${code}`);
    await firefox.until(`document.querySelectorAll('.row').length === 2`);
    await firefox.type('/zone column');
    await firefox.until(`${title} === 'Store timestamps in UTC' && document.querySelector('.hit mark') !== null`);
    await firefox.until(`document.querySelector('article .text p') !== null`);
    await firefox.resize(375, 740);
    for (const [keys, part] of [
      ['go', '.halves'],
      ['gp', '.weeks i:last-child'],
    ] as const) {
      await firefox.value(`document.activeElement.blur()`);
      await firefox.type(keys);
      await firefox.until(`document.querySelector('${part}')?.getBoundingClientRect().height > 1`);
      const isTooWide = `[document.documentElement, document.querySelector('main')].some((each) => each.scrollWidth > each.clientWidth)`;
      assert.equal(await firefox.value(isTooWide), false, part);
    }
    assert.deepEqual(firefox.errors, []);
  });
});
