import assert from 'node:assert/strict';
import { listTrials, runTrial } from '../../../../cli/agent-setup/hook-trials';
import { type AgentName, AGENTS } from '../../../../core/client/agent-files/agent-configs';

/** Returns the command that `ctx doctor` would use on Windows to try an agent's session hook. */
function getWindowsHookCommand(name: AgentName): readonly string[] {
  const { platform } = process;
  Object.defineProperty(process, 'platform', { value: 'win32' });
  try {
    const trials = Object.values(AGENTS[name].files).flatMap((file) => listTrials(file, AGENTS[name], {}));
    return trials.find(({ command }) => !command.includes('mcp'))?.command ?? [];
  } finally {
    Object.defineProperty(process, 'platform', { value: platform });
  }
}

describe('trying hooks on Windows', () => {
  for (const name of ['copilot', 'cursor', 'gemini'] as const) {
    it(`runs the whole hook for ${name} in PowerShell, without syntax that version 5.1 lacks`, () => {
      const command = getWindowsHookCommand(name);
      assert.match(command[0] ?? '', /^[A-Z]:\\.*\\powershell\.exe$/i);
      assert.match(command.at(-1) ?? '', /^ctx agent --hook[^|&]*; (?:exit 0|\$\(exit 0\); \/bin\/sh -c '[^']*')$/);
    });
  }

  it('tells cmd.exe not to prefer a ctx.cmd in the project', async () => {
    const command = [process.execPath, '-p', 'JSON.stringify(process.env)'];
    const trial = { command, env: {}, responseField: 'NoDefaultCurrentDirectoryInExePath' };
    // Node needs this variable under Wine.
    assert.equal(await runTrial(trial, '.', { NODE_SKIP_PLATFORM_CHECK: '1' }), 'ok');
  });

  it('runs the hook for Codex in cmd.exe, without the POSIX redirection', () => {
    assert.deepEqual(getWindowsHookCommand('codex').slice(1), ['/C', 'ctx agent --hook']);
  });
});
