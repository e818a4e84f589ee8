/** Tests how marks are repeated from the audit log, when the log has lost both the marks and their entries. */

import assert from 'node:assert/strict';
import type { AuditLine } from '../../../../core/model/protocol/responses';
import { HiddenEntries } from '../../../../hub/engine/hidden-entries';
import type { LogEngine } from '../../../../hub/engine/log-engine';
import { replayMarks } from '../../../../hub/engine/replay-marks';
import { MARK_STATE } from '../../../../hub/monitoring/audit-log';
import { diskWith, openOn } from '../../../fault-injection/simulation/stopped-stores';
import { entry, publish } from '../../../support/entries';

const getDay = (day: number): string => `2020-01-0${day}T00:00:00.000Z`;

describe('repeating the marks of a lost entry', () => {
  let engine: LogEngine;

  /** Repeats marks of the entry `door` that were made on consecutive days. */
  function replay(kinds: readonly string[], target = engine) {
    const lines = kinds.map((kind, index): AuditLine => {
      const at = getDay(index + 1);
      const stamp = { at, event: MARK_STATE, hub: engine.hubId, id: `mark-${index}`, received_at: at, sequence: index };
      return { ...stamp, kind, origin: 'alpha', type: entry('door').type, ids: 'door' };
    });
    return replayMarks(target, new Map(), [], { lines, corruptLines: [] });
  }

  /** Returns the engine as one of several hubs sees it: another hub acts just after this one has looked for the entry. */
  function interruptWith(act: () => Promise<unknown>): LogEngine {
    let action: Promise<unknown> | undefined;
    const find: LogEngine['find'] = async (name) => {
      const line = await engine.find(name);
      action ??= act();
      await action;
      return line;
    };
    return new Proxy(engine, {
      get(_, key) {
        const member: unknown = key === 'find' ? find : Reflect.get(engine, key);
        return typeof member === 'function' ? (member.bind(engine) as unknown) : member;
      },
    });
  }

  beforeEach(async () => {
    engine = await openOn(diskWith(new Map()));
  });
  afterEach(() => engine.close());

  for (const kind of ['redacted', 'hidden']) {
    it(`keeps it ${kind} if another hub repeats the mark at the same moment`, async () => {
      await replay(
        [kind],
        interruptWith(() => replay([kind])),
      );
      await engine.propose(publish(entry('door')));
      assert.ok((await HiddenEntries.follow(engine)).keys.has('alpha/door'));
    });

    it(`keeps it ${kind} if another hub accepts it at the same moment`, async () => {
      const hiddenEntries = await HiddenEntries.follow(engine);
      await replay(
        [kind],
        interruptWith(() => engine.propose(publish(entry('door')))),
      );
      assert.ok(hiddenEntries.keys.has('alpha/door'));
      assert.equal(hiddenEntries.isRedacted(entry('door')), kind === 'redacted');
    });
  }
});
