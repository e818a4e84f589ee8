/** How editors that are based on VS Code differ in their support for MCP servers. Does not import `vscode`. */

/** Cursor's own API, which it offers instead of VS Code's. */
interface CursorMcpApi {
  readonly registerServer: (config: { readonly name: string; readonly server: ServerCommand }) => unknown;
  readonly unregisterServer: (name: string) => unknown;
}

interface ServerCommand {
  readonly command: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

/** Keeps the servers that are registered with Cursor in step with the window's projects. */
export class CursorServers {
  /** The command of each registered server as JSON, by name. */
  private readonly registeredCommands = new Map<string, string>();

  private constructor(private readonly api: CursorMcpApi) {}

  /**
   * @param editorApi the `vscode` module
   * @returns `undefined` in other editors
   */
  static find(editorApi: object): CursorServers | undefined {
    const { registerServer, unregisterServer } =
      (editorApi as { readonly cursor?: { readonly mcp?: Partial<CursorMcpApi> } }).cursor?.mcp ?? {};
    return registerServer && unregisterServer && new CursorServers({ registerServer, unregisterServer });
  }

  update(servers: ReadonlyMap<string, ServerCommand>): void {
    for (const [name, command] of this.registeredCommands) {
      if (JSON.stringify(servers.get(name)) === command) continue;
      this.api.unregisterServer(name);
      this.registeredCommands.delete(name);
    }
    for (const [name, server] of servers) {
      if (this.registeredCommands.has(name)) continue;
      this.api.registerServer({ name, server });
      this.registeredCommands.set(name, JSON.stringify(server));
    }
  }
}

/** Editors whose agent reads MCP servers from its own configuration file, named as in `ctx agent install --client <name>`. */
const FILE_CONFIGURED_EDITORS = ['kiro', 'windsurf'];

/** Returns the agent to set up in addition to the detected ones, because it is part of this editor. */
export const findBuiltInAgent = (appName: string): string | undefined =>
  FILE_CONFIGURED_EDITORS.find((agent) => appName.toLowerCase().includes(agent));
