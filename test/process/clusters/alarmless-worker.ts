/** The Worker on a platform that drops every alarm. */

import worker, { ControllerObject, RegistryObject } from "../../../workers/index.ts";

for (const { prototype } of [ControllerObject, RegistryObject]) prototype.alarm = async () => {};

export { ControllerObject, RegistryObject };
export default worker;
