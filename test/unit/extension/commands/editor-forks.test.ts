/** MCP registration in editors that are based on VS Code. The Cursor API here follows Cursor's documentation. */

import assert from 'node:assert/strict';
import { CursorServers, findBuiltInAgent } from '../../../../extension/commands/agents/editor-forks';

const serverFor = (root: string) => ({ command: 'node', args: ['--project', root], env: {} });

describe('editor forks', () => {
  it("registers each project with Cursor's API once, and unregisters it when it is closed or moved", () => {
    const calls: string[] = [];
    const mcp = {
      registerServer: ({ name }: { readonly name: string }) => calls.push(`+${name}`),
      unregisterServer: (name: string) => calls.push(`-${name}`),
    };
    const cursor = CursorServers.find({ cursor: { mcp } });
    for (const roots of [{ a: '/a' }, { a: '/a', b: '/b' }, { b: '/moved' }, {}])
      cursor?.update(new Map(Object.entries<string>(roots).map(([name, root]) => [name, serverFor(root)])));
    assert.deepEqual(calls, ['+a', '+b', '-a', '-b', '+b', '-b']);
  });

  it("doesn't use a missing or incomplete Cursor API", () => {
    for (const api of [{}, { cursor: {} }, { cursor: { mcp: { registerServer: String } } }])
      assert.equal(CursorServers.find(api), undefined);
  });

  it('sets up the agent of an editor that needs a configuration file', () => {
    const names = ['Kiro', 'Windsurf - Next', 'Visual Studio Code', 'Cursor'];
    assert.deepEqual(names.map(findBuiltInAgent), ['kiro', 'windsurf', undefined, undefined]);
  });
});
