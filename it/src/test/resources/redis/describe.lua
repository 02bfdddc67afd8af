-- Describes the results or the error of the function `body`, with sorted keys and all digits.
local function describe(value)
  if type(value) == 'table' then
    local fields = {}
    for k, v in pairs(value) do fields[#fields + 1] = describe(k) .. '=' .. describe(v) end
    table.sort(fields)
    return '{' .. table.concat(fields, ',') .. '}'
  end
  return type(value) == 'number' and ('%.17g'):format(value) or type(value) == 'string' and ('%q'):format(value) or tostring(value)
end
return (function(...) return select('#', ...) .. describe{...} end)(pcall(body))
