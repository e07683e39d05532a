// The gateway, the console and the classes of the Durable Objects.

// biome-ignore lint/performance/noBarrelFile: Wrangler needs an entry point in the project.
export { ControllerObject, default, RegistryObject } from "quorate/worker";
